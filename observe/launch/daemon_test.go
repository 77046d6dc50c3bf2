package launch

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/internal/short"
)

func TestCheckCommand(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	for command, refused := range map[string]bool{
		"docker run --rm shop": true, "sudo -E /usr/bin/docker compose up": true, "sh -c exec kubectl run shop": true, "env A=b podman run shop": true,
		"python3 docker run": false, "./docker-entrypoint.sh worker": false, "sh -c docker start db && exec ./worker": false,
	} {
		if err := CheckCommand(strings.Fields(command)); (err != nil) != refused {
			t.Errorf("%s: %v", command, err)
		}
	}
}
