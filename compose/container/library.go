package container

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"sync"

	"github.com/distribution/reference"
	"github.com/magiconair/properties"
	"github.com/testcontainers/testcontainers-go"
	tclog "github.com/testcontainers/testcontainers-go/log"

	"github.com/mqlab/mqlab/brokers"
)

const envNoReaper = "TESTCONTAINERS_RYUK_DISABLED"

// configure silences testcontainers and keeps it from starting a reaper; see reaper. The
// library reads its configuration once. configure reports whether the user wants no reaper at all.
var configure = sync.OnceValue(func() (noReaper bool) {
	tclog.SetDefault(tclog.NewNoopLogger())
	setting := os.Getenv(envNoReaper)
	_ = os.Setenv(envNoReaper, "true") // fails only for an invalid name
	testcontainers.ReadConfig()
	_ = os.Setenv(envNoReaper, setting)
	if noReaper, err := strconv.ParseBool(setting); err == nil {
		return noReaper
	}
	file, err := properties.LoadFile(filepath.Join(os.Getenv("HOME"), ".testcontainers.properties"), properties.UTF8)
	return err == nil && file.GetBool("ryuk.disabled", false)
})

// start creates and starts a container of an image that the engine has, and returns its ID. A
// container that fails to start is removed.
func (e *engine) start(ctx context.Context, r testcontainers.ContainerRequest) (id string, err error) {
	full, err := reference.ParseAnyReference(e.prefixed(r.Image)) // the library adds no mirror prefix to a full name
	if err = errors.Join(err, ctx.Err()); err != nil {
		return "", err
	}
	r.Image = full.String()
	// The engine completes a cancelled request, which would leak the container.
	err = e.call(context.WithoutCancel(ctx), func(ctx context.Context) error {
		c, err := testcontainers.GenericContainer(ctx, testcontainers.GenericContainerRequest{ContainerRequest: r, Started: true})
		if c != nil {
			id = c.GetContainerID()
		}
		return err
	})
	if err != nil && id != "" {
		return "", errors.Join(fmt.Errorf("%w; its last lines: %s", err, brokers.LastWords(e.log(id))), e.remove(id))
	}
	return id, err
}
