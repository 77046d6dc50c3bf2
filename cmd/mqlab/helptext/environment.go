package helptext

import (
	"strings"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/scenario"
)

// Variable describes an environment variable, or a group of related variables.
type Variable struct {
	Names []string
	Text  string
}

// Variables returns the environment variables that mqlab reads, for the help and the docs.
// Some names are derived from the drivers.
func Variables(drivers []brokers.Driver) []Variable {
	var homes, images []string
	for _, d := range drivers {
		name := strings.ToUpper(d.Name())
		homes = append(homes, name+"_HOME")
		images = append(images, "MQLAB_IMAGE_"+name)
	}
	return []Variable{
		{[]string{compose.EnvChoice}, "default for `--broker`, as a comma-separated list; put addresses with passwords here"},
		{[]string{"MQLAB_ALLOW_PORTS"}, "ports of other brokers that your program may reach, such as `9092,1883`"},
		{[]string{"MQLAB_LINUX_EXECUTABLE"}, "a static Linux mqlab that runs inside a service's container (default: mqlab finds it)"},
		{[]string{"MQLAB_LOGIN"}, "default for `--login`, also for labs: USER:PASSWORD for the program's database, or for a broker with SCRAM"},
		{[]string{"MQLAB_SECRET_1"}, "a secret that a saved lab needs and that had no variable; further secrets have further numbers"},
		{[]string{"MQLAB_STATE"}, "folder that records kept brokers and killed runs (default `~/.local/state/mqlab`)"},
		{[]string{"MQLAB_SANDBOX_FILES"}, "`copy` makes the sandbox work on a copy of the working folder, even where it could use an overlay"},
		{[]string{"MQLAB_JAVA_OPTS"}, "extra JVM flags for native brokers, such as `-Xmx256m`"},
		{[]string{scenario.EnvBroker}, "broker address for `mqlab role`"},
		{[]string{scenario.EnvSink}, "address of the external service for `mqlab role`, in designs with side effects"},
		{[]string{scenario.EnvDatabase(scenario.Postgres)}, "address of an existing PostgreSQL server, for labs with `database: postgres`; by default each run starts the installed server"},
		{[]string{scenario.EnvDatabase(scenario.Redis)}, "address of an existing Redis server, for designs that keep markers in Redis; by default each run starts `redis-server` or a simulated Redis"},
		{homes, "folder of an existing native broker installation"},
		{[]string{"JAVA_HOME"}, "Java installation for native brokers (default: `java` on the PATH)"},
		{append(images, "MQLAB_IMAGE_RYUK"), "container image to use instead of the default"},
		{[]string{"DOCKER_HOST"}, "address of the container engine (default: the current Docker context, or the usual sockets)"},
		{[]string{"DOCKER_CONTEXT", "DOCKER_CONFIG"}, "the Docker context to use, and the folder that defines it (default `~/.docker`)"},
		{[]string{"DOCKER_DEFAULT_PLATFORM"}, "platform of a service's image, unless the compose file names a platform"},
		{[]string{"TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX"}, "prefix for the names of public hub images, to use a mirror"},
		{[]string{"TESTCONTAINERS_HOST_OVERRIDE"}, "IPv4 address of published ports, when mqlab runs in a container and the engine does not"},
		{[]string{"TESTCONTAINERS_DOCKER_SOCKET_OVERRIDE"}, "path of the engine's socket as seen by the reaper"},
		{[]string{"TESTCONTAINERS_RYUK_DISABLED"}, "`true` disables the reaper; the next container run then removes the leftovers of a killed mqlab"},
		{[]string{"XDG_STATE_HOME", "XDG_CACHE_HOME"}, "parent folders of `mqlab/`, for state and for installed brokers respectively"},
		{[]string{"SSL_CERT_FILE"}, "file with extra certificates to trust with `tls=true`"},
		{[]string{"NO_COLOR"}, "any non-empty value disables colours"},
		{[]string{"GITHUB_ACTIONS", "GITHUB_STEP_SUMMARY", "GITHUB_WORKSPACE", "GITHUB_WORKFLOW_REF"}, "set by GitHub Actions; mqlab then annotates failed labs and writes a summary table of all labs"},
	}
}
