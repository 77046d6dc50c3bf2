package probe

import (
	"context"
	"errors"
	"io"
	"net/http"
	"regexp"

	"github.com/mqlab/mqlab/scenario"
)

// maxAnswer is the maximum number of bytes read from an HTTP response.
const maxAnswer = 64 << 20

func fetch(ctx context.Context, p scenario.Probe) ([]string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, p.Target, nil)
	if err != nil {
		return nil, err
	}
	res, err := passageOf(ctx).httpClient().Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close() //nolint:errcheck // read-only
	b, err := io.ReadAll(io.LimitReader(res.Body, maxAnswer))
	if err == nil && res.StatusCode != http.StatusOK {
		err = errors.New(res.Status)
	}
	return texts(string(b)), err
}

// texts splits a response, JSON or not, into words and numbers.
func texts(s string) []string {
	return regexp.MustCompile(`[\p{L}\p{N}_.:-]+`).FindAllString(s, -1)
}
