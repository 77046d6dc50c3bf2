package container

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/fstest"

	"github.com/compose-spec/compose-go/v2/format"
	"github.com/moby/moby/client"

	"github.com/mqlab/mqlab/compose"
)

// fakeCompose prints resolved.yml as the resolved project, and saves the project that it should start.
const fakeCompose = `#!/bin/sh
case "$*" in
*' config') cat resolved.yml ;;
*' up '*) cat >started.json; exit 1 ;;
esac
`

// userFolder creates a user's project, makes it the working folder, and returns its path.
func userFolder(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	t.Chdir(dir)
	t.Setenv("PATH", dir+"/bin:"+os.Getenv("PATH"))
	for _, name := range []string{"bin/docker", "pgdata/base/1", "init/1.sql", "db.conf", "a$b/1.sql", "out/done.txt"} {
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(fakeCompose), 0o777); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Mkdir("empty", 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("pgdata", "link"); err != nil {
		t.Fatal(err)
	}
	return dir
}

// engineWith imitates an engine whose container shop-db-1 runs with the given mounts. Every image
// declares the volumes /store and /etc/secrets. The engine's volume "bound" leads to pgdata.
func engineWith(t *testing.T, dir, mount string) *engine {
	t.Helper()
	answers := map[string]string{
		"/containers/json": `[{"Names": ["/shop-db-1"], "Mounts": [` + mount + `]}]`,
		"/volumes":         `{"Volumes": [{"Name": "bound", "Options": {"o": "bind", "device": "DIR/pgdata"}}]}`,
		"/images/any/json": `{"Id": "any", "Config": {"Volumes": {"/store": {}, "/etc/secrets": {}}}}`,
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.Copy(io.Discard, r.Body) // the copy of a folder
		answer := cmp.Or(answers[strings.TrimPrefix(r.URL.Path, "/v1.44")], `{"Id": "any"}`)
		fmt.Fprint(w, strings.ReplaceAll(answer, "DIR", dir)) //nolint:errcheck // the client reports a broken answer
	}))
	t.Cleanup(server.Close)
	cli, err := client.New(client.WithHost("tcp://"+server.Listener.Addr().String()), client.WithAPIVersion("1.44"))
	if err != nil {
		t.Fatal(err)
	}
	return &engine{cli: cli, session: "test", reaper: &reaper{disabled: true}}
}

// start brings up the service "worker" of a project, in which DIR stands for the user's folder. It
// returns the services that Compose was told to start, or else the reason for the refusal.
func start(t *testing.T, dir, file, running string) (services object, refusal error) {
	t.Helper()
	if err := os.WriteFile("resolved.yml", []byte(strings.ReplaceAll(file, "DIR", dir)), 0o666); err != nil {
		t.Fatal(err)
	}
	provider := &Provider{found: engineWith(t, dir, running)}
	_, refusal = provider.Up(t.Context(), &compose.Opener{State: t.TempDir()}, Service{Name: "worker", Products: []string{"broker"},
		Executable: func(string) (map[string][]byte, error) { return nil, nil }})
	started, err := os.ReadFile("started.json")
	if err != nil {
		return nil, refusal
	}
	var sent object
	err = json.Unmarshal([]byte(strings.ReplaceAll(string(started), dir, "DIR")), &sent)
	if err := errors.Join(err, os.Remove("started.json")); err != nil {
		t.Fatal(err)
	}
	delete(child(sent, "volumes"), programVolume) // mqlab has created it
	for name := range child(sent, "volumes") {
		if volume := child(child(sent, "volumes"), name); volume["name"] != name && (len(volume) != 1 || volume["labels"] == nil) { // a copy has its own name
			t.Errorf("the volume %s must have labels and no other key: %v", name, volume)
		}
	}
	return child(sent, "services"), nil
}

// firstMount returns the source of a service's first mount, and the mount as "volume", "PATH ro" or "PATH rw".
func firstMount(t *testing.T, service object) (source, summary string) {
	t.Helper()
	entry := items(service["volumes"])[0]
	long, _ := entry.(object)
	if short, ok := entry.(string); ok {
		parsed, err := format.ParseVolume(strings.Replace(short, "DIR", "/DIR", 1))
		if err != nil {
			t.Fatal(err)
		}
		long = object{"type": parsed.Type, "source": strings.TrimPrefix(parsed.Source, "/"), "read_only": parsed.ReadOnly}
	}
	source, _ = long["source"].(string)
	switch {
	case long["type"] == "volume":
		return source, "volume"
	case long["read_only"] == true:
		return source, source + " ro"
	}
	return source, source + " rw"
}

const userVolumes = `
volumes:
  bound-data: {driver_opts: {type: none, o: bind, device: DIR/pgdata}}
  bound-init: {driver_opts: {type: none, o: "rw,bind", device: DIR/init}}
  outside: {external: true, name: theirs}
`

func bindOf(source string) string { return `{"Type": "bind", "Source": "` + source + `", "RW": true}` }

// A running container may be changing its files, so they are not copied.
func TestDependencyGetsNoWritableBindMount(t *testing.T) {
	var running []string
	for _, path := range []string{"", "/pgdata", "/empty", "/missing", "/init", "/a$b", "/db.conf"} {
		running = append(running, bindOf("DIR"+path))
	}
	dir := userFolder(t)
	for mount, want := range map[string]string{
		`"DIR/pgdata:/var/lib/postgresql/data:rw"`:                 "volume",
		`{type: bind, source: DIR/pgdata, target: /var/lib/mysql}`: "volume",
		`"DIR/pgdata:/usr/share/search/data"`:                      "volume",
		`"DIR/link:/store"`:                                        "volume",
		`"DIR/pgdata:/store/18/"`:                                  "volume",
		`"DIR/empty:/anywhere"`:                                    "volume",
		`"DIR/missing:/anywhere"`:                                  "volume",
		`"DIR/missing:/anywhere:ro"`:                               "volume",
		`"bound-data:/store"`:                                      "volume",
		`"outside:/anywhere"`:                                      "volume",
		`"DIR/init:/docker-entrypoint-initdb.d"`:                   "DIR/init ro",
		`"DIR/init:/docker-entrypoint-initdb.d:rw,z"`:              "DIR/init ro",
		`{type: bind, source: DIR/init, target: /init}`:            "DIR/init ro",
		`"bound-init:/docker-entrypoint-initdb.d"`:                 "DIR/init ro",
		`"DIR/init:/etc/secrets"`:                                  "DIR/init ro",
		`"DIR/init:/data:ro"`:                                      "DIR/init ro",
		`"DIR/a$$b:/init"`:                                         "DIR/a$$b ro",
		`"DIR/db.conf:/store/db.conf"`:                             "DIR/db.conf ro",
		`"DIR:/store"`:                                             "DIR ro",
	} {
		t.Run(mount, func(t *testing.T) {
			file := "services:\n  worker: {image: any, depends_on: {db: {}}}\n  db: {image: any, volumes: [" + mount + "]}"
			services, err := start(t, dir, file+userVolumes, strings.Join(running, ","))
			if err != nil {
				t.Fatal(err)
			}
			if _, got := firstMount(t, child(services, "db")); got != want {
				t.Errorf("the dependency gets %q, want %q", got, want)
			}
		})
	}
}

func TestFolderOfAnotherUserBelongsToAServer(t *testing.T) {
	t.Chdir(t.TempDir())
	for owner, want := range map[int]bool{0: false, os.Getuid(): false, os.Getuid() + 999: true} {
		folder, err := fstest.MapFS{"x": {Sys: &syscall.Stat_t{Uid: uint32(owner)}}}.Stat("x")
		if err != nil || ownedByServer(folder) != want {
			t.Errorf("owner %d: want %v (%v)", owner, want, err)
		}
	}
}

func TestEveryKindOfDependencyIsProtected(t *testing.T) {
	for _, link := range []string{
		`depends_on: {middle: {}}`, `volumes_from: ["service:db:rw"]`, `volumes_from: ["db:ro"]`, `links: ["db:alias"]`,
		`network_mode: "service:db"`, `pid: "service:db"`, `ipc: "service:db"`,
	} {
		t.Run(link, func(t *testing.T) {
			services, err := start(t, userFolder(t), `services:
  worker: {image: any, `+link+`}
  middle: {image: any, depends_on: {db: {}}}
  db: {image: any, volumes: ["DIR/pgdata:/store"]}`, "")
			if err != nil {
				t.Fatal(err)
			}
			if _, got := firstMount(t, child(services, "db")); got != "volume" {
				t.Errorf("the dependency gets %q, want a volume", got)
			}
		})
	}
}

func TestServicesStillShareAReplacedFolder(t *testing.T) {
	services, err := start(t, userFolder(t), `services:
  worker: {image: any, depends_on: {migrate: {}}, volumes: ["DIR/link:/anywhere"]}
  migrate: {image: any, volumes: ["DIR/pgdata:/data"]}`, `{"Type": "bind", "Source": "DIR/pgdata", "RW": true}`)
	if err != nil {
		t.Fatal(err)
	}
	worker, kind := firstMount(t, child(services, "worker"))
	if migrate, _ := firstMount(t, child(services, "migrate")); kind != "volume" || worker != migrate {
		t.Errorf("the worker gets %q and its dependency %q, want the same volume", worker, migrate)
	}
}

func TestTestedServiceWritesToCopies(t *testing.T) {
	for mount, want := range map[string]string{
		"DIR/pgdata:/x": "volume", "DIR/link/new:/x": "volume", "DIR:/x": "volume", "DIR/pgdata:/x:ro": "DIR/pgdata ro",
	} {
		t.Run(mount, func(t *testing.T) {
			services, err := start(t, userFolder(t), `services: {worker: {image: any, volumes: ["`+mount+`"]}}`, bindOf("DIR/pgdata"))
			if err != nil {
				t.Fatal(err)
			}
			if _, got := firstMount(t, child(services, "worker")); got != want {
				t.Errorf("the tested service gets %q, want %q", got, want)
			}
		})
	}
}
