package container

import (
	"maps"
	"slices"
)

// prune keeps only the build of a service that the test does not start. Compose's `down` acts on
// every service of a file: it would call the plug-in of a provider.
func (p project) prune() {
	started := append(p.dependencies(), p.tested)
	for name := range p.services() {
		o := child(p.services(), name)
		switch {
		case slices.Contains(started, name):
		case o["build"] == nil:
			delete(p.services(), name)
		default:
			maps.DeleteFunc(o, func(key string, _ any) bool {
				return !slices.Contains([]string{"build", "image", "platform"}, key)
			})
		}
	}
}

// disown removes the keys by which a service would act outside the test: further tags and caches of
// a build, and the labels by which a proxy or an updater finds containers.
func disown(service object) {
	if build, ok := service["build"].(object); ok {
		for _, key := range []string{"tags", "cache_to", "labels"} {
			delete(build, key)
		}
	}
	delete(service, "label_file")
	delete(service, "annotations")
	service["labels"] = object{"traefik.enable": "false"} // Traefik takes every container by default
}

// privateHost is the service whose network stands in for the host's network.
const privateHost = "mqlab-host"

// leaveHost moves the services with network_mode: host into a common, private network. These
// services still find each other at localhost, but no server of the user. leaveHost returns the
// service that owns that network, or nil.
func (p project) leaveHost(say func(string)) (owner object) {
	for _, name := range append(p.dependencies(), p.tested) {
		o := child(p.services(), name)
		if o["network_mode"] != "host" {
			continue
		}
		owner, o["network_mode"] = child(p.services(), privateHost), "service:"+privateHost
		child(o, "depends_on")[privateHost] = object{"condition": "service_started"}
		// The engine accepts these keys only for the owner of a network.
		for _, key := range []string{"extra_hosts", "hostname", "dns", "dns_search", "dns_opt", "expose"} {
			if o[key] != nil {
				owner[key] = o[key]
				delete(o, key)
			}
		}
		say(name + " gets a private network instead of the host's network")
	}
	return owner
}
