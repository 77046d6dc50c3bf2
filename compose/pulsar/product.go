// Package pulsar defines how to start Pulsar.
package pulsar

import (
	"context"
	"embed"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/standin/pulsar"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/native"
)

//go:embed compose.yml pom.xml standalone.conf log4j2.properties
var files embed.FS

// Product describes Pulsar standalone: broker, bookie and metadata store in a single process.
func Product() compose.Product {
	flags := []string{"-Xms64m", "-Xmx384m", "-XX:MaxDirectMemorySize=384m"}
	// Pulsar's start script opens the same packages.
	for _, p := range strings.Fields("java.base/java.nio java.base/jdk.internal.misc java.base/sun.net java.base/java.lang java.base/java.io java.base/java.util.zip java.management/sun.management jdk.management/com.sun.management.internal") {
		flags = append(flags, "--add-opens", p+"=ALL-UNNAMED")
	}
	return compose.Product{
		Name: "pulsar", Files: files,
		Address: func(host string, ports []int) string {
			return fmt.Sprintf("pulsar://%s:%d?admin=http%%3A%%2F%%2F%s%%3A%d", host, ports[0], host, ports[1])
		},
		Recipe: native.Distribution{Product: "pulsar", Version: "4.2.4", Files: files, HomeVar: "PULSAR_HOME", HomeLib: "lib", Flags: flags,
			Foreign: []string{"-aarch_64.jar", "-osx", "-windows"}, Arrange: arrange},
		StandIn: compose.Served(pulsar.Open), Lacks: []brokers.Capability{brokers.Durable, brokers.Quorum}, NotServed: pulsar.NotServed,
	}
}

func arrange(_ context.Context, j *native.JVM, dir string) (main []string, listening []int, err error) {
	ports, err := compose.FreePorts(3)
	if err != nil {
		return nil, nil, err
	}
	if err := native.Configure(files, dir, map[string]string{"PORT": strconv.Itoa(ports[0]), "ADMIN_PORT": strconv.Itoa(ports[1])}, "standalone.conf", "log4j2.properties"); err != nil {
		return nil, nil, err
	}
	j.Flags = append(slices.Clone(j.Flags), "-Dlog4j2.configurationFile="+filepath.Join(dir, "log4j2.properties"))
	return []string{"org.apache.pulsar.PulsarStandaloneStarter", "-c", filepath.Join(dir, "standalone.conf"),
			"--metadata-dir", filepath.Join(dir, "data", "meta"), "--bookkeeper-dir", filepath.Join(dir, "data", "bk"), "--bookkeeper-port", strconv.Itoa(ports[2]),
			"-nfw", "-nss", "-a", "127.0.0.1"},
		ports[:2], nil
}
