package helptext

import (
	"strings"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/labs"
)

// Variable is what one or several variables of the environment do.
type Variable struct {
	Names []string
	Text  string
}

// Variables is the one table of what mqlab reads from its environment, for the help and
// the README; some are named after the products.
func Variables(drivers []brokers.Driver) []Variable {
	var homes, images []string
	for _, d := range drivers {
		name := strings.ToUpper(d.Name())
		homes = append(homes, name+"_HOME")
		images = append(images, "MQLAB_IMAGE_"+name)
	}
	return []Variable{
		{[]string{compose.EnvChoice}, "what `--broker` says, several with commas between; the place for an address with a password"},
		{[]string{"MQLAB_STATE"}, "the folder that remembers kept brokers and killed runs (default `~/.local/state/mqlab`)"},
		{[]string{"MQLAB_JAVA_OPTS"}, "more flags for the Java of every native broker, such as `-Xmx256m`"},
		{[]string{labs.EnvBroker}, "the broker's address for a role that is run by hand"},
		{[]string{labs.EnvSink}, "likewise the address that its effects go to, for the designs that have any"},
		{[]string{labs.EnvDatabase(labs.Postgres)}, "a PostgreSQL that is there, for labs with `database: postgres`; else a run starts the installed one"},
		{[]string{labs.EnvDatabase(labs.Redis)}, "a Redis that is there, for the designs that keep their markers in one; else a run starts `redis-server`, or a stand-in"},
		{homes, "the folder of a native broker that you have already"},
		{[]string{"JAVA_HOME"}, "the Java of the native brokers, else the one on the PATH"},
		{append(images, "MQLAB_IMAGE_RYUK"), "names another image"},
		{[]string{"DOCKER_HOST"}, "the container engine, else the usual sockets"},
		{[]string{"TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX"}, "goes before the names of images of the public hub: a mirror"},
		{[]string{"TESTCONTAINERS_HOST_OVERRIDE"}, "the IPv4 address at which published ports are found, when mqlab runs in a container and the engine does not"},
		{[]string{"TESTCONTAINERS_DOCKER_SOCKET_OVERRIDE"}, "the engine's socket as the reaper sees it"},
		{[]string{"TESTCONTAINERS_RYUK_DISABLED"}, "with `true` no reaper: what a killed mqlab leaves goes with the next run in a container"},
		{[]string{"XDG_STATE_HOME", "XDG_CACHE_HOME"}, "where `mqlab/` lies with its state, and with the brokers that it has installed"},
		{[]string{"SSL_CERT_FILE"}, "names more certificates that are trusted with `tls=true`"},
		{[]string{"NO_COLOR"}, "anything in it: no colours"},
		{[]string{"GITHUB_ACTIONS", "GITHUB_STEP_SUMMARY", "GITHUB_WORKSPACE"}, "set by GitHub: failed labs are shown beside the change, and all in a table"},
	}
}
