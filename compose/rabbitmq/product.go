// Package rabbitmq defines how to start RabbitMQ.
package rabbitmq

import (
	"context"
	"embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/standin/amqp"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/native"
)

//go:embed compose.yml rabbitmq.conf enabled_plugins
var files embed.FS

// Product describes a single RabbitMQ node.
func Product() compose.Product {
	return compose.Product{
		Name: "rabbitmq", Files: files,
		Address: func(host string, ports []int) string {
			return fmt.Sprintf("amqp://guest:guest@%s:%d/?management=http%%3A%%2F%%2F%s%%3A%d&quorum-tick=100ms", host, ports[0], host, ports[1])
		},
		Page:    func(a brokers.Address) string { return a.URL().Query().Get("management") },
		Recipe:  server{},
		StandIn: compose.Served(amqp.Open), Lacks: []brokers.Capability{brokers.Durable}, NotServed: amqp.NotServed,
	}
}

// server is the recipe for the locally installed RabbitMQ.
type server struct{}

// Missing checks for the start script and for epmd, Erlang's name server.
func (server) Missing() error {
	_, err := startScript()
	if err == nil {
		_, err = epmd()
	}
	return err
}

// startScript searches RABBITMQ_HOME, Debian's package folder, then the PATH. The PATH comes
// last, because Debian's command there is a wrapper that switches user.
func startScript() (string, error) {
	if home := os.Getenv("RABBITMQ_HOME"); home != "" {
		path := filepath.Join(home, "sbin", "rabbitmq-server")
		if _, err := os.Stat(path); err != nil {
			return "", fmt.Errorf("%w: RABBITMQ_HOME is set, but there is no %s", compose.ErrMissing, path)
		}
		return path, nil
	}
	const debian = "/usr/lib/rabbitmq/bin/rabbitmq-server"
	if _, err := os.Stat(debian); err == nil {
		return debian, nil
	}
	if path, err := exec.LookPath("rabbitmq-server"); err == nil {
		return path, nil
	}
	return "", fmt.Errorf("%w: no rabbitmq-server is installed (apt-get install --no-install-recommends rabbitmq-server, or set RABBITMQ_HOME)", compose.ErrMissing)
}

// Release reads the version from a folder name in Debian's layout or the upstream layout.
func (server) Release() string {
	script, err := startScript()
	if err != nil {
		return ""
	}
	home := filepath.Dir(filepath.Dir(script))
	for _, pattern := range []string{"lib/rabbitmq_server-*", "plugins/rabbit-[0-9]*"} {
		if found, _ := filepath.Glob(filepath.Join(home, pattern)); len(found) == 1 {
			_, version, _ := strings.Cut(filepath.Base(found[0]), "-")
			return strings.TrimSuffix(version, ".ez")
		}
	}
	return ""
}

func epmd() (string, error) {
	path, err := exec.LookPath("epmd")
	if err != nil {
		return "", fmt.Errorf("%w: no epmd is on the PATH; epmd is part of Erlang", compose.ErrMissing)
	}
	return path, nil
}

// Node configures a broker with a private epmd.
func (server) Node(_ context.Context, dir string) (*compose.Node, error) {
	script, err := startScript()
	if err != nil {
		return nil, err
	}
	names, err := epmd()
	if err != nil {
		return nil, err
	}
	ports, err := compose.FreePorts(4)
	if err != nil {
		return nil, err
	}
	amqp, admin, dist, epmdPort := ports[0], ports[1], ports[2], ports[3]
	err = native.Configure(files, dir, map[string]string{"AMQP_PORT": strconv.Itoa(amqp), "ADMIN_PORT": strconv.Itoa(admin)}, "rabbitmq.conf", "enabled_plugins")
	if err != nil {
		return nil, err
	}
	script, boot, err := smallHome(script, dir)
	if err != nil {
		return nil, fmt.Errorf("link the server's files: %w", err)
	}
	env := []string{"PATH=" + os.Getenv("PATH") + ":/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME=" + dir, "LANG=C.UTF-8",
		fmt.Sprintf("RABBITMQ_NODENAME=mqlab%d@localhost", amqp), // the port makes the name unique
		"RABBITMQ_DIST_PORT=" + strconv.Itoa(dist),
		"ERL_EPMD_PORT=" + strconv.Itoa(epmdPort), "ERL_EPMD_ADDRESS=127.0.0.1",
		"RABBITMQ_CONF_ENV_FILE=/dev/null", "RABBITMQ_CONFIG_FILE=" + filepath.Join(dir, "rabbitmq"),
		"RABBITMQ_MNESIA_BASE=" + filepath.Join(dir, "data"), "RABBITMQ_LOG_BASE=" + filepath.Join(dir, "log"),
		"RABBITMQ_ENABLED_PLUGINS_FILE=" + filepath.Join(dir, "enabled_plugins"), "RABBITMQ_PID_FILE=" + filepath.Join(dir, "pid"),
		"RABBITMQ_ALLOW_INPUT=1", "RABBITMQ_BOOT_MODULE=" + boot, "RABBITMQ_LOG=-color",
		// Loading a module waits for every thread, so use 1 file I/O thread instead of 10.
		// quorum_tick_interval is the refresh interval of a quorum queue's counters, in ms.
		"RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=+S 2:2 +SDcpu 1:1 +SDio 1 -kernel inet_dist_use_interface {127,0,0,1} -rabbit quorum_tick_interval 100"}
	// Run epmd in the broker's process group. Otherwise the broker would start epmd as a daemon
	// that outlives the broker.
	commands := [][]string{{names, "-port", strconv.Itoa(epmdPort), "-address", "127.0.0.1"}, {script, "-noinput"}}
	return &compose.Node{Env: env, Commands: commands, Ports: []int{amqp, admin}}, nil
}
