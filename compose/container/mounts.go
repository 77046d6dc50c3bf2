package container

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/compose-spec/compose-go/v2/format"
)

// mount is an entry in the volumes of a service, in the short or the long syntax.
type mount struct {
	service  string
	entry    *any
	bind     bool
	source   string // a path on this machine, or the name of a volume
	target   string
	readOnly bool
}

// mounts returns the mounts of the named services.
func (p project) mounts(services ...string) (mounts []mount, err error) {
	for _, name := range services {
		entries := items(child(p.services(), name)["volumes"])
		for i, entry := range entries {
			m := mount{service: name, entry: &entries[i]}
			if long, ok := entry.(object); ok {
				m.source, _ = long["source"].(string)
				m.target, _ = long["target"].(string)
				m.bind, m.readOnly = long["type"] == "bind", long["read_only"] == true
			} else {
				short, err := format.ParseVolume(fmt.Sprint(entry))
				if err != nil {
					return nil, fmt.Errorf("read the volumes of the service %q: %w", name, err)
				}
				m.bind, m.source, m.target, m.readOnly = short.Type == "bind", short.Source, short.Target, short.ReadOnly
			}
			m.source, m.target = unescape(m.source), path.Clean(unescape(m.target))
			mounts = append(mounts, m)
		}
	}
	return mounts, nil
}

// replace gives the mount another source. kind is "bind" or "volume".
func (m mount) replace(kind, source string) {
	*m.entry = object{"type": kind, "source": literal(source), "target": literal(m.target), "read_only": m.readOnly}
}

// makeReadOnly keeps the mount's other options, such as an SELinux label.
func (m mount) makeReadOnly() {
	if long, ok := (*m.entry).(object); ok {
		long["read_only"] = true
		return
	}
	parts := strings.Split(fmt.Sprint(*m.entry), ":")
	options := strings.FieldsFunc(strings.Join(parts[2:], ""), func(r rune) bool { return r == ',' })
	options = slices.DeleteFunc(options, func(option string) bool { return option == "rw" })
	*m.entry = parts[0] + ":" + parts[1] + ":" + strings.Join(append(options, "ro"), ",")
}

// boundFolder returns the folder that the driver options of a named volume bind, or "".
func boundFolder(options, device string) string {
	if list := strings.Split(options, ","); slices.Contains(list, "bind") || slices.Contains(list, "rbind") {
		return device
	}
	return ""
}

// revealBinds turns a dependency's named volume that binds a folder into a bind mount, so that
// protect can tell configuration from data. A volume of the tested service stays, and isolate renews it.
func (p project) revealBinds() error {
	mounts, err := p.mounts(append(p.dependencies(), p.tested)...)
	for _, m := range mounts {
		volume, _ := child(p.file, "volumes")[m.source].(object)
		options, _ := volume["driver_opts"].(object)
		folder := boundFolder(fmt.Sprint(options["o"]), fmt.Sprint(options["device"]))
		shared := slices.ContainsFunc(mounts, func(o mount) bool { return o.service == p.tested && o.source == m.source })
		if folder != "" && !shared {
			m.replace("bind", unescape(folder))
		}
	}
	return err
}

// imageVolumes returns the paths that the image of a service declares as volumes.
type imageVolumes func(service string) ([]string, error)

// protect takes every writable bind mount away from the dependencies. A data folder becomes a new
// volume in all services that mount the folder. Any other bind mount of a dependency becomes
// read-only. protect tells the user about each change through say.
func (p project) protect(labels map[string]string, declared imageVolumes, say func(string)) error {
	started := append(p.dependencies(), p.tested)
	p.prune()
	mounts, err := p.mounts(started...)
	if err != nil {
		return err
	}
	mounts = slices.DeleteFunc(mounts, func(m mount) bool { return !m.bind })
	volumes := map[string]string{} // the names of the new volumes, by the folders that they replace
	for i, m := range mounts {
		if m.service == p.tested {
			continue
		}
		data, err := p.holdsData(m, declared)
		if err != nil {
			return err
		}
		if data {
			volumes[realPath(m.source)] = fmt.Sprintf("mqlab-data-%d", i)
		}
	}
	for _, m := range mounts {
		if volume := volumes[realPath(m.source)]; volume != "" {
			label(child(child(p.file, "volumes"), volume), labels)
			m.replace("volume", volume)
			say(fmt.Sprintf("%s gets a new volume instead of %s", m.service, m.source))
		} else if m.service != p.tested && !m.readOnly {
			m.makeReadOnly()
			say(fmt.Sprintf("%s gets %s read-only", m.service, m.source))
		}
	}
	return nil
}

// holdsData guesses whether a bind mount holds a dependency's data, and not its configuration or
// code. After a wrong guess the dependency may fail, but it never writes to the user's files.
func (p project) holdsData(m mount, declared imageVolumes) (bool, error) {
	info, err := os.Stat(m.source)
	if err != nil { // the engine would create a missing folder
		return os.IsNotExist(err) || !m.readOnly, nil
	}
	if m.readOnly || !info.IsDir() || p.holdsCode(m) {
		return false, nil
	}
	if entries, _ := os.ReadDir(m.source); len(entries) == 0 { // empty, or closed to this user
		return true, nil
	}
	if within(m.target, "/etc") {
		return false, nil
	}
	if ownedByServer(info) || within(m.target, "/var/lib") || path.Base(m.target) == "data" {
		return true, nil
	}
	volumes, err := declared(m.service)
	return slices.ContainsFunc(volumes, func(volume string) bool { return within(m.target, path.Clean(volume)) }), err
}

// holdsCode reports whether a mount contains the working folder or its service's build context.
func (p project) holdsCode(m mount) bool {
	build, _ := child(p.services(), m.service)["build"].(object)
	context, _ := build["context"].(string)
	source := realPath(m.source)
	return within(realPath("."), source) || within(realPath(unescape(context)), source)
}

// ownedByServer reports whether a folder belongs neither to root nor to the owner of the working
// folder. Many servers take over their data folder at their first start.
func ownedByServer(folder os.FileInfo) bool {
	owner := func(info os.FileInfo) uint32 { return info.Sys().(*syscall.Stat_t).Uid }
	working, err := os.Stat(".")
	return err == nil && !slices.Contains([]uint32{0, uint32(os.Getuid()), owner(working)}, owner(folder))
}

// realPath returns an absolute path without symlinks. The end of the path need not exist.
func realPath(name string) string {
	name, _ = filepath.Abs(name) // fails only without a working folder, where Compose has failed before
	if resolved, err := filepath.EvalSymlinks(name); err == nil {
		return resolved
	}
	if parent := filepath.Dir(name); parent != name && name != "" {
		return filepath.Join(realPath(parent), filepath.Base(name))
	}
	return name
}

// within reports whether a clean path is the folder or lies below the folder.
func within(name, folder string) bool {
	return name == folder || strings.HasPrefix(name, strings.TrimSuffix(folder, "/")+"/")
}
