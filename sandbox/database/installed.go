package database

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/sandbox/project"
	"github.com/mqlab/mqlab/scenario"
)

// Kinds lists the kinds of servers.
func Kinds() []scenario.ProbeKind {
	return []scenario.ProbeKind{scenario.ProbePostgres, scenario.ProbeMySQL, scenario.ProbeMongo, scenario.ProbeRedis}
}

// UsualPort returns 0 for a kind that is no server.
func UsualPort(kind scenario.ProbeKind) uint16 {
	return map[scenario.ProbeKind]uint16{scenario.ProbePostgres: 5432, scenario.ProbeMySQL: 3306, scenario.ProbeMongo: 27017, scenario.ProbeRedis: 6379}[kind]
}

// Version is the version of a server.
type Version struct {
	Major, Minor int
	MariaDB      bool
	Valkey       bool // its numbers are not those of Redis, and neither reads all dumps of the other
}

// versionNumber skips the 5.5.5 with which MariaDB greets its clients.
var versionNumber = lazy.Regexp(`(?:^5\.5\.5-|^|[ =v])(\d+)(?:\.(\d+)|[a-z])`)

func parseVersion(text string) Version {
	v := Version{MariaDB: strings.Contains(text, "MariaDB"), Valkey: strings.Contains(text, "Valkey")}
	if m := versionNumber().FindStringSubmatch(text); m != nil {
		v.Major, _ = strconv.Atoi(m[1])
		v.Minor, _ = strconv.Atoi(m[2]) // a beta has none
	}
	return v
}

func (v Version) String() string {
	if v.MariaDB {
		return fmt.Sprintf("MariaDB %d.%d", v.Major, v.Minor)
	}
	return fmt.Sprintf("%d.%d", v.Major, v.Minor)
}

func (v Version) number() int { return 100*v.Major + v.Minor }

// Installation is a server on this machine, or in the image of a service.
type Installation struct {
	Version
	Program string

	root    string // of that image, or empty
	service string
}

// Installed returns the servers of a kind, beginning with those in the PATH.
func Installed(ctx context.Context, kind scenario.ProbeKind) []Installation {
	return Installation{}.search(ctx, kind)
}

// search returns the servers of a kind that lie in the same root as an installation.
func (i Installation) search(ctx context.Context, kind scenario.ProbeKind) (found []Installation) {
	for _, i.Program = range i.programs(kind) {
		c := exec.CommandContext(ctx, i.Program, "--version")
		c.Dir, c.Env, c.SysProcAttr = "/", i.searchPaths(), launch.Attributes(i.files())
		if said, err := c.Output(); err == nil {
			i.Version = parseVersion(strings.TrimPrefix(string(said), i.Program))
			found = append(found, i)
		}
	}
	return found
}

// programs is search for the executables alone.
func (i Installation) programs(kind scenario.ProbeKind) (found []string) {
	names := map[scenario.ProbeKind][]string{
		scenario.ProbePostgres: {"postgres"}, scenario.ProbeMySQL: {"mysqld", "mariadbd"},
		scenario.ProbeMongo: {"mongod"}, scenario.ProbeRedis: {"redis-server", "valkey-server"},
	}[kind]
	view, dirs := i.files(), filepath.SplitList(i.variable("PATH"))
	for _, pattern := range []string{"/usr/lib/postgresql/*/bin", "/usr/pgsql-*/bin", "/usr/sbin", "/usr/libexec"} {
		matches := view.Glob(pattern)
		slices.Reverse(matches)
		dirs = append(dirs, matches...)
	}
	seen := map[string]bool{}
	for _, dir := range append(dirs, filepath.Join(cacheOf(kind), "bin")) {
		for _, name := range names {
			program := filepath.Join(dir, name)
			file := view.Path(program)
			if _, err := exec.LookPath(file); err == nil && !seen[file] && filepath.IsAbs(dir) {
				seen[file], found = true, append(found, program)
			}
		}
	}
	return found
}

func (i Installation) files() confine.View { return confine.View{Root: i.root, Dir: "/"} }

func (i Installation) variable(name string) string {
	if i.root == "" {
		return os.Getenv(name)
	}
	variables, _ := os.ReadFile(filepath.Dir(i.root) + "/environ") // the usual folders are searched anyway
	return project.Service{Variables: strings.Split(string(variables), "\x00")}.Variable(name)
}

// searchPaths returns the variables by which the server finds its programs and its libraries.
func (i Installation) searchPaths() []string {
	const usual = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
	return []string{"PATH=" + cmp.Or(i.variable("PATH"), usual), "LD_LIBRARY_PATH=" + i.variable("LD_LIBRARY_PATH")}
}

// cacheOf returns the folder for a server that the system's packages lack.
func cacheOf(kind scenario.ProbeKind) string {
	cache, _ := os.UserCacheDir() // without a home, nothing is installed there
	return filepath.Join(cache, "mqlab", string(kind))
}

// closest chooses the server for a copy of an original, whose version may be zero. A newer server reads the data of an
// older one, so it is preferred. The tools of PostgreSQL refuse a newer original.
func closest(kind scenario.ProbeKind, installed []Installation, original Version) (Installation, error) {
	if original == (Version{}) {
		if len(installed) == 0 {
			return Installation{}, fmt.Errorf("no such server is installed; run %s", InstallCommand(kind, original))
		}
		return installed[0], nil
	}
	installed = slices.DeleteFunc(slices.Clone(installed), func(i Installation) bool {
		return i.MariaDB != original.MariaDB || kind == scenario.ProbePostgres && i.Major < original.Major
	})
	if len(installed) == 0 {
		return Installation{}, fmt.Errorf("the original has version %s, and no server for that is installed; run %s", original, InstallCommand(kind, original))
	}
	distance := func(i Installation) int {
		const older, otherProduct = 10_000, 100_000
		if i.Valkey != original.Valkey {
			return otherProduct - i.number()
		}
		ahead := i.number() - original.number()
		if ahead < 0 && (kind != scenario.ProbePostgres || i.Major != original.Major) {
			return older - ahead
		}
		return max(ahead, -ahead)
	}
	return slices.MinFunc(installed, func(a, b Installation) int { return distance(a) - distance(b) }), nil
}

// InstallCommand returns the command that installs a server. The version may be zero.
func InstallCommand(kind scenario.ProbeKind, v Version) string {
	conda := func(name string) string {
		if v.Major != 0 {
			name = fmt.Sprintf("'%s>=%s'", name, v)
		}
		return fmt.Sprintf("micromamba create -p %s -c conda-forge %s", cacheOf(kind), name)
	}
	switch anyVersion := v.Major == 0; {
	case kind == scenario.ProbePostgres && anyVersion:
		return "apt install postgresql"
	case kind == scenario.ProbePostgres:
		return fmt.Sprintf("apt install postgresql-%d", v.Major)
	case kind == scenario.ProbeMySQL && (anyVersion || v.MariaDB):
		return "apt install mariadb-server"
	case kind == scenario.ProbeMySQL:
		return conda("mysql-server") + " mysql-client"
	case kind == scenario.ProbeRedis && anyVersion:
		return "apt install redis-server"
	case v.Valkey:
		return conda("valkey-server")
	case kind == scenario.ProbeRedis:
		return conda("redis-server")
	}
	return conda("mongodb")
}

// tool returns the first of some programs that belongs to the installation, or else the last name, for the PATH.
func (i Installation) tool(names ...string) string {
	file := i.files().Resolve(i.Program)
	for _, name := range names {
		for _, dir := range []string{"..", "../../bin", "../../scripts"} {
			path := filepath.Join(file, dir, name)
			if _, err := exec.LookPath(i.files().Path(path)); err == nil {
				return path
			}
		}
	}
	return names[len(names)-1]
}
