package container

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

func TestCopyActsOnNothingOutside(t *testing.T) {
	p := project{tested: "worker", file: object{"services": object{
		"worker": object{
			"build":  object{"context": ".", "tags": []any{"theirs:latest"}, "cache_to": []any{"theirs:cache"}},
			"labels": object{"traefik.http.routers.theirs.rule": "Host(`theirs`)"}, "label_file": []any{"theirs"},
			"links": []any{"queue:theirs", "db"}, "depends_on": object{"queue": nil},
		},
		"db":    object{"image": "postgres", "annotations": object{"owner": "theirs"}},
		"queue": object{"image": "theirs/rabbitmq:4"},
		"cloud": object{"provider": object{"type": "theirs"}},
		"tool":  object{"build": ".", "depends_on": object{"cloud": "theirs"}},
	}}}
	if err := p.check(); err != nil {
		t.Fatal(err)
	}
	p.dropBroker("rabbitmq")
	p.isolate(nil, "copy")
	p.prune()
	if text := fmt.Sprint(p.file); strings.Contains(text, "theirs") || !slices.Equal(p.dependencies(), []string{"db"}) {
		t.Errorf("the dependencies are %q in %s", p.dependencies(), text)
	}
	child(p.services(), "db")["provider"] = object{"type": "theirs"}
	if err := p.check(); err == nil || !strings.Contains(err.Error(), `"db" has a provider`) {
		t.Errorf("a dependency with a provider: %v", err)
	}
}

func TestEmulation(t *testing.T) {
	for _, c := range []struct{ image, platform, variable, want string }{
		{"arm64", "", "", ""}, {"arm64", "linux/arm64/v8", "linux/amd64", ""}, {"arm64", "linux/aarch64", "", ""},
		{"amd64", "", "", "is for linux/amd64 and runs emulated on this arm64 engine; build the image for linux/arm64"},
		{"arm64", "linux/x86_64", "", "linux/amd64"}, {"arm64", "", "linux/amd64", "linux/amd64"},
	} {
		t.Setenv("DOCKER_DEFAULT_PLATFORM", c.variable)
		p := project{object{"services": object{"worker": object{"platform": c.platform}}}, "worker"}
		if got := p.emulation(p.tested, "arm64", c.image); (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestWithoutS6(t *testing.T) {
	for _, c := range []struct{ line, file, want string }{
		{"/init worker", "/package/admin/s6-overlay", "worker"}, {"/init worker", "/etc/s6/init", "worker"},
		{"/init worker", "", "/init worker"}, {"worker", "/etc/s6/init", "worker"},
		{"/init", "/etc/s6/init", "the image starts its services with s6-overlay"}, {"", "", "the service has no command"},
	} {
		line, err := withoutS6(strings.Fields(c.line), func(string) {}, func(path string) bool { return path == c.file })
		if err != nil {
			line = []string{err.Error()}
		}
		if got := strings.Join(line, " "); !strings.HasPrefix(got, c.want) {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestInactiveProfileNeedsNoEnvFile(t *testing.T) {
	dir := userFolder(t)
	const strict = "#!/bin/sh\ncase \"$*\" in *--profile*) echo env file not found >&2; exit 1 ;; esac\n"
	if err := os.WriteFile("bin/docker", []byte(strict+fakeCompose), 0o777); err != nil {
		t.Fatal(err)
	}
	if services, err := start(t, dir, "services: {worker: {image: any}}", ""); services["worker"] == nil {
		t.Errorf("the service was not started: %v", err)
	}
}
