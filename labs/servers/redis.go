package servers

import (
	"context"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/internal/dbserver"
	"github.com/mqlab/mqlab/internal/freeport"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/child"
)

func redis(k kitchen) (recipe, error) {
	path := installed("redis-server", "valkey-server")
	if path == "" {
		return recipe{}, missing("redis-server", "apt install redis-server, or brew install redis")
	}
	r := recipe{command: "exec " + child.Quote(dbserver.Redis(path, labs.PortPlaceholder)...), anyLogin: true}
	for _, setting := range k.settings {
		name, value, _ := strings.Cut(setting, "=")
		r.command += " " + child.Quote("--"+name) + " " + child.Quote(value)
		r.anyLogin = r.anyLogin && name != "requirepass"
	}
	return r, nil
}

// relayLogins opens a relay that accepts every login before the Redis on a port. It runs until Stop.
func (g *Group) relayLogins(ctx context.Context, port int) error {
	ln, err := freeport.Listen(ctx)
	if err != nil {
		return fmt.Errorf("open a relay for logins to Redis: %w", err)
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var running sync.WaitGroup
	running.Go(func() {
		for client, err := ln.Accept(); err == nil; client, err = ln.Accept() {
			running.Go(func() { relayLogin(ctx, client, port) })
		}
	})
	g.cleanups = append(g.cleanups, func() {
		cancel()
		_ = ln.Close()
		running.Wait()
	})
	g.Fence.Detour(uint16(port), uint16(ln.Addr().(*net.TCPAddr).Port), dbserver.RedisLogin().Match)
	return nil
}

// relayLogin ends both connections as soon as either ends.
func relayLogin(ctx context.Context, client net.Conn, port int) {
	server, err := new(net.Dialer).DialContext(ctx, "tcp", "127.0.0.1:"+strconv.Itoa(port))
	if err != nil {
		_ = client.Close()
		return
	}
	ctx, end := context.WithCancel(ctx)
	defer end()
	var copying sync.WaitGroup
	for to, from := range map[io.Writer]io.Reader{dbserver.DefaultLogin{Writer: server}: client, client: server} {
		copying.Go(func() {
			_, _ = io.Copy(to, from) // the client notices a broken connection
			end()
		})
	}
	<-ctx.Done()
	_, _ = client.Close(), server.Close()
	copying.Wait()
}
