package container

import (
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
)

// object is a mapping in the output of `docker compose config`. mqlab changes a few keys and
// passes all other keys on, so every feature of the user's Compose keeps working.
type object = map[string]any

// child returns the mapping under a key, and creates a missing mapping.
func child(o object, key string) object {
	if _, ok := o[key].(object); !ok {
		o[key] = object{}
	}
	return o[key].(object)
}

func items(value any) []any {
	list, _ := value.([]any)
	return list
}

// project is a user's compose file with its variables, includes and relative paths resolved.
type project struct {
	file   object
	tested string // the name of the service under test
}

func (p project) services() object { return child(p.file, "services") }

func (p project) service() object { return child(p.services(), p.tested) }

func (p project) check() error {
	if p.services()[p.tested] == nil {
		return fmt.Errorf("the compose file has no service %q; its services: %s", p.tested, strings.Join(slices.Sorted(maps.Keys(p.services())), ", "))
	}
	return p.checkApart(p.tested, map[string]bool{})
}

// checkApart refuses a service that would share the network or the volumes of a container outside
// the project. The check includes the service's dependencies; seen holds the checked services.
func (p project) checkApart(name string, seen map[string]bool) error {
	o, _ := p.services()[name].(object)
	if seen[name] {
		return nil
	}
	seen[name] = true
	for _, shared := range append([]any{o["network_mode"]}, items(o["volumes_from"])...) {
		if text, _ := shared.(string); strings.HasPrefix(text, "container:") {
			return fmt.Errorf("the service %q uses %q, so the test could change that container's data; use a service of the compose file instead", name, text)
		}
	}
	needs, _ := o["depends_on"].(object)
	for _, need := range slices.Sorted(maps.Keys(needs)) {
		if err := p.checkApart(need, seen); err != nil {
			return err
		}
	}
	return nil
}

// dropBroker removes the tested service's dependency on its own broker, which mqlab's broker
// replaces. That broker still starts if another dependency needs it.
func (p project) dropBroker(product string) {
	needs := child(p.service(), "depends_on")
	maps.DeleteFunc(needs, func(name string, _ any) bool {
		o := child(p.services(), name)
		image, _ := o["image"].(string)
		repository, _, _ := strings.Cut(path.Base(image), ":")
		unchanged := o["command"] == nil && o["entrypoint"] == nil // a set-up job may borrow the image
		return name == product || unchanged && strings.HasSuffix(repository, product)
	})
}

// isolate keeps the project apart from a running copy: containers, networks and volumes are new, even
// external ones, and no port is published. Removing the project then deletes none of the user's data.
// images is the prefix for built images, which stay as a build cache.
func (p project) isolate(labels map[string]string, images string) {
	delete(p.file, "name")
	child(child(p.file, "networks"), "default")
	for _, section := range []string{"services", "networks", "volumes"} {
		for name := range child(p.file, section) {
			o := child(child(p.file, section), name)
			keepAsAlias(o)
			for _, key := range []string{"name", "container_name", "ports", "profiles", "external", "driver", "driver_opts"} {
				delete(o, key)
			}
			for key, value := range labels {
				child(o, "labels")[key] = literal(value)
			}
			if o["build"] != nil {
				p.retag(o, images+"-"+strings.ToLower(name))
			}
		}
	}
}

// retag renames a built image in every service that uses it, so a build never moves the user's tag.
func (p project) retag(builder object, tag string) {
	old := builder["image"]
	for name := range p.services() {
		if o := child(p.services(), name); old != nil && o["image"] == old {
			o["image"] = tag
		}
	}
	builder["image"] = tag
}

// keepAsAlias lets other services still reach a service by its container_name.
func keepAsAlias(service object) {
	if service["container_name"] == nil || service["network_mode"] != nil {
		return
	}
	networks := child(service, "networks")
	if len(networks) == 0 {
		child(networks, "default")
	}
	for name := range networks {
		network := child(networks, name)
		network["aliases"] = append(items(network["aliases"]), service["container_name"])
	}
}

// wrap puts a wrapper before the tested service's command line. entrypoint and command are the
// defaults of the image.
func (p project) wrap(s Service, entrypoint, command []string) {
	o := p.service()
	if len(s.Command) > 0 {
		o["command"] = literals(s.Command)
	}
	if o["entrypoint"] == nil {
		o["entrypoint"] = literals(entrypoint)
		if o["command"] == nil {
			o["command"] = literals(command)
		}
	}
	if line, ok := o["entrypoint"].(string); ok {
		o["entrypoint"] = strings.Join(s.Wrapper, " ") + " " + line
	} else {
		o["entrypoint"] = append(literals(s.Wrapper), items(o["entrypoint"])...)
	}
	for target, source := range s.Mounts {
		o["volumes"] = append(items(o["volumes"]), object{"type": "bind", "source": literal(source), "target": target, "read_only": true})
	}
	if added := items(o["cap_add"]); !slices.Contains(added, "SYS_PTRACE") { // for an entrypoint that changes its user
		o["cap_add"] = append(added, "SYS_PTRACE")
	}
	if password, ok := os.LookupEnv("PGPASSWORD"); ok && child(o, "environment")["PGPASSWORD"] == nil { // for the probe
		child(o, "environment")["PGPASSWORD"] = literal(password)
	}
	o["restart"], o["healthcheck"] = "no", object{"disable": true}
	delete(o, "scale")
	delete(child(o, "deploy"), "replicas")
	delete(child(o, "deploy"), "restart_policy")
}

// literal protects a text from Compose's variable substitution.
func literal(text string) string { return strings.ReplaceAll(text, "$", "$$") }

func literals(words []string) []any {
	list := []any{}
	for _, word := range words {
		list = append(list, literal(word))
	}
	return list
}
