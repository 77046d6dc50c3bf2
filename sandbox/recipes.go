package sandbox

import (
	"cmp"
	"fmt"
	"os/exec"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/scenario"
)

// recipe says how to run a server.
type recipe struct {
	command    string
	env        []string // for the programs, where the user has not set the variable
	otherPorts []int    // these ports lead to the server too
}

// recipeFor runs a short form in an empty folder, which is among the sandbox's files and the same after a restore.
func recipeFor(s scenario.Server, env []string) (r recipe, err error) {
	switch s.Name {
	case "nats":
		r, err = nats()
	case "sqs":
		r, err = sqs(s.Port, env)
	default:
		return recipe{command: s.Command}, nil
	}
	if err != nil {
		return r, err
	}
	r.command = fmt.Sprintf(`dir="${TMPDIR:-/tmp}/mqlab-server-%s" && mkdir -p "$dir" && cd "$dir" && %s`, s.Name, r.command)
	return r, nil
}

func nats() (recipe, error) {
	path := installed("nats-server", "/usr/sbin/nats-server")
	if path == "" {
		return recipe{}, missing("nats-server", "apt install nats-server")
	}
	return recipe{command: "exec " + launch.Quote(path) + " --addr 127.0.0.1 --port {port} --jetstream --store_dir ."}, nil
}

func sqs(port int, env []string) (recipe, error) {
	const localStack = 4566
	region := cmp.Or(valueOf(env, "AWS_REGION"), valueOf(env, "AWS_DEFAULT_REGION"), "us-east-1")
	r := recipe{otherPorts: []int{localStack}, env: []string{
		fmt.Sprintf("AWS_ENDPOINT_URL=http://127.0.0.1:%d", port), "AWS_REGION=" + region, "AWS_DEFAULT_REGION=" + region,
		"AWS_ACCESS_KEY_ID=dummy", "AWS_SECRET_ACCESS_KEY=dummy", "AWS_EC2_METADATA_DISABLED=true",
	}}
	if path := installed("moto_server"); path != "" {
		r.command = "exec " + launch.Quote(path) + " --host 127.0.0.1 --port {port}"
	} else if path := installed("elasticmq-server", "elasticmq"); path != "" {
		r.command = fmt.Sprintf("JAVA_TOOL_OPTIONS='-Drest-sqs.bind-hostname=127.0.0.1 -Drest-sqs.bind-port={port} "+
			"-Dnode-address.host=127.0.0.1 -Dnode-address.port=%d -Drest-stats.enabled=false' exec %s", port, launch.Quote(path))
	} else {
		return r, missing("moto_server", "pipx install 'moto[server]'")
	}
	return r, nil
}

// installed returns the absolute path of the first program that exists, or "".
func installed(programs ...string) string {
	for _, name := range programs {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	return ""
}

func missing(program, install string) error {
	return fmt.Errorf("%s is not installed, or not in the PATH; run %s", program, install)
}

// valueOf returns the value of a variable, or "".
func valueOf(env []string, name string) string {
	for _, variable := range env {
		if value, ok := strings.CutPrefix(variable, name+"="); ok {
			return value
		}
	}
	return ""
}

// unset returns the variables that env lacks.
func unset(variables, env []string) []string {
	return slices.DeleteFunc(slices.Clone(variables), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return valueOf(env, name) != ""
	})
}
