// Package rocketmq defines how to start RocketMQ.
package rocketmq

import (
	"archive/zip"
	"context"
	"embed"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/standin/remoting"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/native"
)

//go:embed compose.yml pom.xml Node.java broker.conf namesrv.conf
var files embed.FS

// Product describes a name server and a broker. The native provider runs both in a single JVM.
func Product() compose.Product {
	return compose.Product{
		Name: "rocketmq", Files: files,
		Address: func(host string, ports []int) string { return fmt.Sprintf("rocketmq://%s:%d", host, ports[0]) },
		Nudge:   func(ctx context.Context, ports []int) error { return register(ctx, ports[1]) },
		Recipe: native.Distribution{Product: "rocketmq", Version: "5.4.0", Files: files, HomeVar: "ROCKETMQ_HOME", HomeLib: "lib",
			Flags: []string{"-Xms64m", "-Xmx256m", "-XX:MaxDirectMemorySize=256m", "-Dtls.server.mode=disabled",
				// How long an orderly consumer's queue lock outlives its owner, in ms.
				"-Drocketmq.broker.rebalance.lockMaxLiveTime=5000"},
			Arrange: arrange, After: compileNode, Made: nodeJar},
		StandIn: compose.Served(remoting.Open), Lacks: []brokers.Capability{brokers.Durable, brokers.Quorum, brokers.Setup}, NotServed: remoting.NotServed,
	}
}

func arrange(ctx context.Context, j *native.JVM, dir string) (start []string, listening []int, err error) {
	ports, err := compose.FreePorts(5)
	if err != nil {
		return nil, nil, err
	}
	broker := ports[4] // a broker on port N also binds port N-2
	values := map[string]string{"PORT": strconv.Itoa(ports[0]), "HA_PORT": strconv.Itoa(ports[1]), "BROKER_PORT": strconv.Itoa(broker), "DATA": filepath.Join(dir, "data")}
	if err := native.Configure(files, dir, values, "broker.conf", "namesrv.conf"); err != nil {
		return nil, nil, err
	}
	main := filepath.Join(j.Cache, nodeJar)
	if j.Cache == "" || !compose.Exists(main) {
		if err := compileNode(ctx, j, dir); err != nil {
			return nil, nil, err
		}
		main = filepath.Join(dir, nodeJar)
	}
	j.Jars = append([]string{main}, j.Jars...)
	// Both programs write below the home folder; the broker rewrites its
	// configuration.
	j.Flags = append(slices.Clone(j.Flags), "-Duser.home="+dir, "-Drocketmq.home.dir="+dir)
	return []string{"Node", filepath.Join(dir, "namesrv.conf"), filepath.Join(dir, "broker.conf")},
		[]int{ports[0], broker}, nil
}

// registerTimeout allows for a busy machine, because a retry would start another registration.
const registerTimeout = 20 * time.Second

// register triggers the broker's registration with the name server by sending a configuration
// change. Otherwise the broker registers only every ten seconds.
func register(ctx context.Context, port int) error {
	ctx, cancel := context.WithTimeout(ctx, registerTimeout)
	defer cancel()
	var n net.Dialer
	c, err := n.DialContext(ctx, "tcp", "127.0.0.1:"+strconv.Itoa(port))
	if err != nil {
		return err
	}
	defer c.Close()                                      //nolint:errcheck // the response has been read
	stop := context.AfterFunc(ctx, func() { c.Close() }) //nolint:errcheck // closing interrupts the read
	defer stop()
	frame, err := (&wire.Frame{Code: wire.ChangeConfig, Language: "OTHER", Body: []byte("brokerPermission=6")}).Append(nil)
	if err == nil {
		_, err = c.Write(frame)
	}
	if err == nil {
		_, err = wire.Read(c)
	}
	if err != nil {
		return fmt.Errorf("make the broker register: %w", err)
	}
	return nil
}

// compileTimeout bounds the compilation, which takes about a second.
const compileTimeout = time.Minute

// nodeJar contains the main class. Raise the number with each change of Node.java, so that no
// installation keeps the older class.
const nodeJar = "node-2.jar"

// compileNode compiles the main class that starts the name server and the broker.
func compileNode(ctx context.Context, j *native.JVM, dir string) error {
	javac := j.Tool("javac")
	if !compose.Exists(javac) {
		return fmt.Errorf("%w: there is no javac beside %s (%s)", compose.ErrMissing, j.Tool("java"), native.JavaHelp)
	}
	if err := native.Configure(files, dir, nil, "Node.java"); err != nil {
		return err
	}
	source, class := filepath.Join(dir, "Node.java"), filepath.Join(dir, "Node.class")
	args, err := native.ArgsFile(dir, "-d", dir, "-cp", native.ClassPath(j.Jars), source)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, compileTimeout)
	defer cancel()
	if out, err := exec.CommandContext(ctx, javac, args).CombinedOutput(); err != nil {
		return fmt.Errorf("compile the main class of rocketmq: %w: %s", err, brokers.LastWords(out))
	}
	b, err := os.ReadFile(class)
	if err != nil {
		return fmt.Errorf("compile the main class of rocketmq: %w", err)
	}
	return errors.Join(writeNodeJar(filepath.Join(dir, nodeJar), b), os.Remove(source), os.Remove(class))
}

// writeNodeJar packs the class into a jar, because class-data archives do not support class
// folders.
func writeNodeJar(path string, class []byte) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	z := zip.NewWriter(f)
	add := func(name string, content []byte) error {
		w, err := z.Create(name)
		if err == nil {
			_, err = w.Write(content)
		}
		return err
	}
	const replication = "META-INF/service/org.apache.rocketmq.store.ha.HAService" // names the class to load
	err = errors.Join(add("Node.class", class), add(replication, []byte("Node\n")))
	return errors.Join(err, z.Close(), f.Close())
}
