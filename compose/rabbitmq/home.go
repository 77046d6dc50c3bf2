package rabbitmq

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// RabbitMQ loads 1,100 modules sequentially at start. For each module, Erlang searches every
// plugin folder (70 in Debian's package) and pauses all threads. Loading the modules as a
// batch halves the CPU time, and omitting unused plugins saves more.

// smallHome links the server into dir with only the plugins that the server and the management
// API need. It returns the new start script and a RABBITMQ_BOOT_MODULE value that preloads the
// modules. A server with another plugin layout is used unchanged.
func smallHome(script, dir string) (start, boot string, err error) {
	real, err := filepath.EvalSymlinks(script)
	if err != nil {
		return "", "", err
	}
	home, small := filepath.Dir(filepath.Dir(real)), filepath.Join(dir, "server")
	if err := os.MkdirAll(filepath.Join(small, "plugins"), 0o700); err != nil {
		return "", "", err
	}
	var modules []string
	plugins, links := filepath.Join(home, "plugins"), []string{"sbin", "escript"}
	for _, folder := range needed([]string{plugins, erlang()}, "rabbit", "rabbitmq_management") {
		if filepath.Dir(folder) == plugins {
			links = append(links, filepath.Join("plugins", filepath.Base(folder)))
		}
		found, err := filepath.Glob(filepath.Join(folder, "ebin", "*.beam"))
		if err != nil {
			return "", "", err
		}
		for _, f := range found {
			modules = append(modules, strings.TrimSuffix(filepath.Base(f), ".beam"))
		}
	}
	if len(modules) == 0 {
		return script, "rabbit", nil
	}
	for _, l := range links {
		if err := os.Symlink(filepath.Join(home, l), filepath.Join(small, l)); err != nil {
			return "", "", err
		}
	}
	return filepath.Join(small, "sbin", filepath.Base(real)), "code ensure_modules_loaded " + strings.Join(modules, " ") + " -s rabbit", nil
}

// erlang returns Erlang's library folder.
func erlang() string {
	erl, err := exec.LookPath("erl")
	if err == nil {
		erl, err = filepath.EvalSymlinks(erl)
	}
	if err != nil {
		return "" // the start script reports the error
	}
	return filepath.Join(filepath.Dir(filepath.Dir(erl)), "lib")
}

// applications matches the dependency list in an Erlang .app file.
var applications = regexp.MustCompile(`\{applications,\s*\[([^]]*)\]`)

// needed returns the folders of the named applications and their transitive dependencies, or
// nil if an application or its dependency list is missing.
func needed(roots []string, names ...string) (folders []string) {
	seen := map[string]bool{}
	for i := 0; i < len(names); i++ {
		if seen[names[i]] {
			continue
		}
		seen[names[i]] = true
		var found []string
		for _, root := range roots {
			f, err := filepath.Glob(filepath.Join(root, names[i]+"-*", "ebin", names[i]+".app"))
			if err != nil {
				return nil
			}
			found = append(found, f...)
		}
		if len(found) == 0 {
			return nil
		}
		b, err := os.ReadFile(found[0])
		list := applications.FindSubmatch(b)
		if err != nil || list == nil {
			return nil
		}
		folders = append(folders, filepath.Dir(filepath.Dir(found[0])))
		names = append(names, strings.Fields(strings.ReplaceAll(string(list[1]), ",", " "))...)
	}
	return folders
}
