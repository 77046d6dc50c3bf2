package container

import (
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	known "github.com/mqlab/mqlab/sandbox/project"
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
	for _, name := range append(p.dependencies(), p.tested) {
		if err := p.checkApart(name); err != nil {
			return err
		}
	}
	return nil
}

// checkApart refuses a service that would share the network or the volumes of a container outside
// the project, or that is no container.
func (p project) checkApart(name string) error {
	o := child(p.services(), name)
	if o["provider"] != nil {
		return fmt.Errorf("the service %q has a provider, whose plug-in would create and delete resources outside "+
			"the test; use a compose file in which a container replaces that service", name)
	}
	for _, shared := range append([]any{o["network_mode"]}, items(o["volumes_from"])...) {
		if text, _ := shared.(string); strings.HasPrefix(text, "container:") {
			return fmt.Errorf("the service %q uses %q, so the test could change that container's data; use a service of the compose file instead", name, text)
		}
	}
	return nil
}

// dependencies returns the other services that Compose starts for the tested service.
func (p project) dependencies() []string {
	found := []string{p.tested}
	for i := 0; i < len(found); i++ {
		for _, name := range needs(child(p.services(), found[i])) {
			if p.services()[name] != nil && !slices.Contains(found, name) {
				found = append(found, name)
			}
		}
	}
	return found[1:]
}

// needs returns the names that a service refers to. docker-compose 1 lists only some in depends_on.
func needs(service object) []string {
	declared, _ := service["depends_on"].(object)
	names := slices.Sorted(maps.Keys(declared))
	for _, entry := range slices.Concat(items(service["links"]), items(service["volumes_from"])) {
		name, _, _ := strings.Cut(strings.TrimPrefix(fmt.Sprint(entry), "service:"), ":")
		names = append(names, name)
	}
	for _, key := range []string{"network_mode", "ipc", "pid"} {
		if name, ok := strings.CutPrefix(fmt.Sprint(service[key]), "service:"); ok {
			names = append(names, name)
		}
	}
	return names
}

// dropBroker removes the tested service's dependency on its own broker, which mqlab's broker
// replaces. That broker still starts if another dependency needs it.
func (p project) dropBroker(product string) (dropped bool) {
	isBroker := func(name string) bool { return p.isBroker(name, product) }
	tested := p.service()
	dropped = slices.ContainsFunc(p.dependencies(), isBroker)
	maps.DeleteFunc(child(tested, "depends_on"), func(name string, _ any) bool { return isBroker(name) })
	if links := items(tested["links"]); links != nil {
		tested["links"] = slices.DeleteFunc(links, func(link any) bool {
			name, _, _ := strings.Cut(fmt.Sprint(link), ":")
			return isBroker(name)
		})
	}
	return dropped
}

func (p project) isBroker(service, product string) bool {
	o, _ := p.services()[service].(object)
	image, _ := o["image"].(string)
	repository, _, _ := strings.Cut(path.Base(image), ":")
	unchanged := o["command"] == nil && o["entrypoint"] == nil // a set-up job may borrow the image
	return service == product || unchanged && strings.HasSuffix(repository, product)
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
			if section == "services" {
				disown(o)
			}
			for _, key := range []string{"name", "container_name", "ports", "profiles", "external", "driver", "driver_opts"} {
				delete(o, key)
			}
			label(o, labels)
			if o["build"] != nil {
				p.retag(o, images+"-"+strings.ToLower(name))
			}
		}
	}
}

func label(o object, labels map[string]string) {
	for key, value := range labels {
		child(o, "labels")[key] = literal(value)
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

// builder returns a service that builds an image, or "".
func (p project) builder(image string) string {
	for _, name := range append([]string{p.tested}, slices.Sorted(maps.Keys(p.services()))...) {
		if o := child(p.services(), name); o["build"] != nil && o["image"] == image {
			return name
		}
	}
	return ""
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

// wrap puts the waiter before the tested service's command line. own replaces the service's command, and may be
// empty. entrypoint and command are the defaults of the image.
func (p project) wrap(own, entrypoint, command []string) {
	o := p.service()
	if len(own) > 0 {
		o["command"] = literals(own)
	}
	if o["entrypoint"] == nil {
		o["entrypoint"] = literals(entrypoint)
		if o["command"] == nil {
			o["command"] = literals(command)
		}
	}
	if line, ok := o["entrypoint"].(string); ok {
		o["entrypoint"] = strings.Join(known.Waiter(), " ") + " " + line
	} else {
		o["entrypoint"] = append(literals(known.Waiter()), items(o["entrypoint"])...)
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

// unescape reverses literal.
func unescape(text string) string { return strings.ReplaceAll(text, "$$", "$") }

func literals(words []string) []any {
	list := []any{}
	for _, word := range words {
		list = append(list, literal(word))
	}
	return list
}
