//go:build !linux

package files

import (
	"context"
	"errors"
)

func (*overlay) enter(context.Context, []layer, bool) (map[string]string, error) {
	return nil, errors.New("an overlay needs Linux")
}
