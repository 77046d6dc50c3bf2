package servers

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"regexp"
	"strconv"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/internal/dbserver"
	"github.com/mqlab/mqlab/internal/freeport"
	"github.com/mqlab/mqlab/labs"
)

func redis(k kitchen) (recipe, error) {
	path := installed("redis-server", "valkey-server")
	if path == "" {
		return recipe{}, missing("redis-server", "apt install redis-server, or brew install redis")
	}
	r := recipe{command: "exec " + quote(dbserver.Redis(path, labs.PortPlaceholder)...), anyLogin: true}
	for _, setting := range k.settings {
		name, value, _ := strings.Cut(setting, "=")
		r.command += " " + quote("--"+name) + " " + quote(value)
		r.anyLogin = r.anyLogin && name != "requirepass"
	}
	return r, nil
}

// Redis cannot be told to accept both any password and none: without a password of its own it refuses AUTH,
// unless the client names the user "default". A client that logs in therefore gets a relay that names that user.

// redisLogin matches AUTH, and the option AUTH of HELLO. The group is the part of HELLO before the option.
var redisLogin = sync.OnceValue(func() *regexp.Regexp {
	const word = `(?:\$\d+\r\n[^\r]*\r\n)`
	return regexp.MustCompile(`(?i)^(?:\*[23]\r\n|(\*\d\r\n\$5\r\nHELLO\r\n` + word + `))\$4\r\nAUTH\r\n` + word + `{1,2}`)
})

// defaultLogin is a connection to Redis on which every login is that of the default user.
type defaultLogin struct{ io.Writer }

func (w defaultLogin) Write(data []byte) (int, error) {
	changed := data
	if m := redisLogin().FindSubmatch(data); m != nil {
		changed = append([]byte(cmp.Or(string(m[1]), "*3\r\n")+"$4\r\nAUTH\r\n$7\r\ndefault\r\n$1\r\nx\r\n"), data[len(m[0]):]...)
	}
	_, err := w.Writer.Write(changed)
	return len(data), err
}

// relayLogins opens that relay before the Redis on a port. It runs until Stop.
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
	g.Fence.Detour(uint16(port), uint16(ln.Addr().(*net.TCPAddr).Port), redisLogin().Match)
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
	for to, from := range map[io.Writer]io.Reader{defaultLogin{server}: client, client: server} {
		copying.Go(func() {
			_, _ = io.Copy(to, from) // the client notices a broken connection
			end()
		})
	}
	<-ctx.Done()
	_, _ = client.Close(), server.Close()
	copying.Wait()
}
