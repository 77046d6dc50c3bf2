// Package kafka defines how to start Kafka.
package kafka

import (
	"context"
	"embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/standin/kafka"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/native"
)

//go:embed compose.yml pom.xml server.properties
var files embed.FS

// Product describes a single node that is both broker and controller.
func Product() compose.Product {
	return compose.Product{
		Name: "kafka", Files: files,
		Address: func(host string, ports []int) string { return fmt.Sprintf("kafka://%s:%d", host, ports[0]) },
		Recipe: native.Distribution{Product: "kafka", Version: "4.4.0", Files: files, HomeVar: "KAFKA_HOME", HomeLib: "libs",
			Flags:   []string{"-Xms32m", "-Xmx160m", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"},
			Arrange: arrange, After: format},
		StandIn: compose.Served(kafka.Open), Lacks: []brokers.Capability{brokers.Quorum}, NotServed: kafka.NotServed,
	}
}

// formatted is a preformatted store in the installation folder. Formatting takes longer than
// starting the broker.
const formatted = "formatted"

func arrange(ctx context.Context, j *native.JVM, dir string) (main []string, listening []int, err error) {
	ports, err := compose.FreePorts(2)
	if err != nil {
		return nil, nil, err
	}
	data := filepath.Join(dir, "data")
	if err := configure(dir, data, ports[0], ports[1]); err != nil {
		return nil, nil, err
	}
	template := filepath.Join(j.Cache, formatted)
	if j.Cache != "" && compose.Exists(template) {
		err = os.CopyFS(data, os.DirFS(template))
	} else {
		err = formatStore(ctx, j, dir)
	}
	if err != nil {
		return nil, nil, err
	}
	return []string{"kafka.Kafka", filepath.Join(dir, "server.properties")}, ports[:1], nil
}

func configure(dir, data string, port, controller int) error {
	return native.Configure(files, dir, map[string]string{"PORT": strconv.Itoa(port), "CONTROLLER_PORT": strconv.Itoa(controller), "DATA": data}, "server.properties")
}

// formatStore creates the empty store that server.properties in dir specifies.
func formatStore(ctx context.Context, j *native.JVM, dir string) error {
	argv, err := j.Plain().Command(dir, "kafka.tools.StorageTool", "format", "-t", "MkU3OEVBNTcwNTJENDM2Qg", "-c", filepath.Join(dir, "server.properties"))
	if err != nil {
		return err
	}
	c := exec.CommandContext(ctx, argv[0], argv[1:]...)
	c.Dir = dir
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("format the store of kafka: %w: %s", err, brokers.LastWords(out))
	}
	return nil
}

// format creates the preformatted store.
func format(ctx context.Context, j *native.JVM, dir string) error {
	if err := configure(dir, filepath.Join(dir, formatted), 9092, 9093); err != nil { // the ports are unused
		return err
	}
	return formatStore(ctx, j, dir)
}
