//go:build !linux || !amd64

package tracer

import (
	"context"
	"errors"

	"github.com/mqlab/mqlab/observe/tracer/internal/image"
)

type (
	content   struct{}
	recording struct{}
)

var errNoForks = errors.New("forks need Linux on x86-64")

func freeze(context.Context, Options, ImageRules, []image.Input) (*frozen, error) {
	return nil, errNoForks
}

func (*frozen) fork(Options) (*Process, error) { return nil, errNoForks }
