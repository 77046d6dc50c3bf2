package container

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	box "github.com/moby/moby/api/types/container"

	"github.com/mqlab/mqlab/compose"
)

// TestComposeFiles parses each product's compose.yml as Start does.
func TestComposeFiles(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../*/" + composeFile)
	if err != nil || len(files) == 0 {
		t.Fatalf("no product has a %s: %v", composeFile, err)
	}
	for _, f := range files {
		p := compose.Product{Name: filepath.Base(filepath.Dir(f)), Files: os.DirFS(filepath.Dir(f))}
		s, err := composeOf(p, published{"127.0.0.1", []int{4001, 4002}}.variables())
		if err != nil {
			t.Error(err)
			continue
		}
		r, err := s.request(p.Files)
		if err != nil || !strings.Contains(s.Image, "@sha256:") {
			t.Errorf("%s: image %s: %v", p.Name, s.Image, err)
		}
		var host box.HostConfig
		r.HostConfigModifier(&host)
		for inside, outside := range host.PortBindings {
			if got := outside[0].HostPort; got != "4001" && got != "4002" || inside.Port() != got {
				t.Errorf("%s: port %s is published as %s", p.Name, inside, got)
			}
		}
	}
}

func productWith(file string) compose.Product {
	return compose.Product{Name: "x", Files: fstest.MapFS{composeFile: {Data: []byte(file)}, "x.conf": {Data: []byte("text")}}}
}

func TestComposeExpands(t *testing.T) {
	t.Setenv("MQLAB_TEST_SET", "of the environment")
	p := productWith(`services:
  x:
    image: ${GIVEN:-other}
    command: ["${MQLAB_TEST_SET:-other}", "${MQLAB_TEST_UNSET:-default}", "$$HOME", "${MQLAB_TEST_UNSET}"]
    volumes: ["./x.conf:/etc/x.conf:ro"]
`)
	s, err := composeOf(p, variables{"GIVEN": "given"})
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{"of the environment", "default", "$HOME", ""}; s.Image != "given" || !slices.Equal(s.Command, want) {
		t.Errorf("image %q, command %q, want %q", s.Image, s.Command, want)
	}
	r, err := s.request(p.Files)
	if err != nil {
		t.Fatal(err)
	}
	if text, err := io.ReadAll(r.Files[0].Reader); err != nil || r.Files[0].ContainerFilePath != "/etc/x.conf" || string(text) != "text" {
		t.Errorf("%+v has %q: %v", r.Files, text, err)
	}
}

func TestComposeRefuses(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ file, want string }{
		"an unknown key":   {"services: {x: {image: a, privileged: true}}", "privileged"},
		"no service":       {"services: {y: {image: a}}", "no service is named x"},
		"a port for all":   {`services: {x: {image: a, ports: ["80:80"]}}`, "ADDRESS:PORT:PORT"},
		"a mount to write": {`services: {x: {image: a, volumes: ["./x.conf:/x"]}}`, "./FILE:PATH:ro"},
		"a mount of none":  {`services: {x: {image: a, volumes: ["./y.conf:/y:ro"]}}`, "y.conf"},
	} {
		p := productWith(c.file)
		s, err := composeOf(p, nil)
		if err == nil {
			_, err = s.request(p.Files)
		}
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
	if _, err := composeOf(compose.Product{Name: "x", Files: fstest.MapFS{}}, nil); !errors.Is(err, compose.ErrMissing) {
		t.Errorf("without a file: %v", err)
	}
}
