package container

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/google/shlex"

	known "github.com/mqlab/mqlab/sandbox/project"
)

// The mqlab in the tested container mounts overlays there, and starts each private database in the image of the
// project's own. For that, a holder stands beside each neighbour: an idle container with the neighbour's image and
// mounts, which shares the processes and the network of the tested container. The neighbour itself stays as it is,
// because its first process may have to be process 1.

// The keys of mqlab's volumes in the compose file.
const programVolume, scratchVolume = "mqlab-program", "mqlab-scratch"

// unconfined lifts the profiles that forbid a mount, or the way into another container's root.
func unconfined() []any { return []any{"apparmor=unconfined", "label=disable"} }

func ownVolumes() []any {
	return []any{
		object{"type": "volume", "source": programVolume, "target": known.Folder, "read_only": true},
		object{"type": "volume", "source": scratchVolume, "target": known.Scratch},
	}
}

// equip gives the tested container what mqlab needs, and returns the capabilities that the program must get instead.
// program is the volume with the executable.
func (p project) equip(program string, labels map[string]string) (added, dropped []string) {
	child(p.file, "volumes")[programVolume] = object{"external": true, "name": program}
	label(child(child(p.file, "volumes"), scratchVolume), labels)
	o := p.service()
	added, dropped = texts(o["cap_add"]), texts(o["cap_drop"])
	o["cap_add"] = literals(slices.Compact(slices.Sorted(slices.Values(append(known.Needed(), added...)))))
	o["volumes"] = append(items(o["volumes"]), ownVolumes()...)
	chosen := slices.DeleteFunc(items(o["security_opt"]), func(option any) bool {
		return strings.HasPrefix(fmt.Sprint(option), "apparmor") || strings.HasPrefix(fmt.Sprint(option), "label")
	})
	o["security_opt"] = append(chosen, unconfined()...)
	// The container also holds mqlab, the brokers and the databases of all worlds.
	for _, key := range []string{"cap_drop", "mem_limit", "memswap_limit", "mem_reservation", "pids_limit", "cpus", "cpu_quota", "cpuset"} {
		delete(o, key)
	}
	delete(child(o, "deploy"), "resources")
	return added, dropped
}

// addWaiter fills in a service that only runs an idle mqlab.
func (p project) addWaiter(o object, image string, entrypoint []string, labels map[string]string) {
	maps.Copy(o, object{
		"image": image, "entrypoint": literals(entrypoint), "volumes": ownVolumes(), "user": "0", "working_dir": "/",
		"healthcheck": object{"disable": true}, "stop_signal": "SIGKILL", "cap_drop": []any{"ALL"}, "read_only": true,
	})
	disown(o)
	label(o, labels)
}

func holderOf(service string) string { return "mqlab-image-" + service }

func (p project) addHolder(service, image string, labels map[string]string) {
	o := child(p.services(), holderOf(service))
	p.addWaiter(o, image, known.Holder(service), labels)
	o["pid"], o["network_mode"], o["security_opt"] = "service:"+p.tested, "service:"+p.tested, unconfined()
	o["volumes_from"] = []any{service + ":ro"} // an extension or a dictionary may be mounted
}

func (s *Stack) holders() (names []string) {
	for _, neighbour := range s.inside.Neighbours {
		names = append(names, holderOf(neighbour.Name))
	}
	return names
}

// neighbours returns the dependencies, without the brokers of some products, which mqlab's replaces, and without the
// jobs whose end another service awaits.
func (p project) neighbours(products []string) []string {
	return slices.DeleteFunc(p.dependencies(), func(name string) bool {
		isReplaced := slices.ContainsFunc(products, func(product string) bool { return p.isBroker(name, product) })
		return isReplaced || slices.ContainsFunc(append(p.dependencies(), p.tested), func(other string) bool {
			awaited, _ := child(p.services(), other)["depends_on"].(object)
			how, _ := awaited[name].(object)
			return how["condition"] == "service_completed_successfully"
		})
	})
}

// networkOwner returns the service whose network a service uses.
func (p project) networkOwner(name string) string {
	for range p.services() { // Compose refuses a circle
		if owner, shares := strings.CutPrefix(fmt.Sprint(child(p.services(), name)["network_mode"]), "service:"); shares {
			name = owner
		}
	}
	return name
}

// describe returns the settings of a service. A variable that names the file of a secret, such as
// POSTGRES_PASSWORD_FILE, also appears with the secret itself.
func (p project) describe(name string) known.Service {
	o, s := child(p.services(), name), known.Service{Name: name}
	variables, _ := o["environment"].(object)
	for _, variable := range slices.Sorted(maps.Keys(variables)) {
		if variables[variable] == nil {
			continue
		}
		value := unescape(fmt.Sprint(variables[variable]))
		s.Variables = append(s.Variables, variable+"="+value)
		if plain, namesFile := strings.CutSuffix(variable, "_FILE"); namesFile && path.Dir(value) == "/run/secrets" {
			s.Variables = append(s.Variables, plain+"="+p.secret(path.Base(value)))
		}
	}
	networks, _ := o["networks"].(object)
	for _, network := range networks {
		settings, _ := network.(object)
		s.Aliases = append(s.Aliases, texts(settings["aliases"])...)
	}
	s.Command = texts(o["command"])
	if line, isLine := o["command"].(string); isLine {
		s.Command, _ = shlex.Split(unescape(line)) // Compose refuses a broken line
	}
	return s
}

// origins returns the tested service's bind mounts, and then its build context, which those may cover.
func (p project) origins() (paths []string) {
	mounts, _ := p.mounts(p.tested) // seal reports an error
	for _, m := range mounts {
		if m.bind {
			paths = append(paths, realPath(m.source))
		}
	}
	image, _ := p.service()["image"].(string)
	builder := p.service()
	if name := p.builder(image); name != "" {
		builder = child(p.services(), name)
	}
	build, _ := builder["build"].(object)
	if context, isBuilt := build["context"].(string); isBuilt {
		paths = append(paths, realPath(unescape(context)))
	}
	return paths
}

func texts(list any) (all []string) {
	for _, item := range items(list) {
		all = append(all, unescape(fmt.Sprint(item)))
	}
	return all
}
