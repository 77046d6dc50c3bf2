package stacks

import (
	"context"
	_ "embed" // for the hook
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"strconv"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/internal/tempdir"
	"github.com/mqlab/mqlab/observe/tracer"
)

//go:embed hooks/stacks.cjs
var nodeHook string

// writeNodeHook returns the file of the hook, or "". Node would not start with a file that it cannot read.
func writeNodeHook(code []string) (file string, remove func() error) {
	dir, remove, err := tempdir.New()
	if err != nil {
		return "", func() error { return nil }
	}
	named, _ := json.Marshal(append([]string{}, code...)) // JSON takes any string
	file = path.Join(dir, "mqlab-hook.cjs")
	err = os.WriteFile(file, []byte(strings.Replace(nodeHook, "named = []", "named = "+string(named), 1)), 0o600)
	if errors.Join(err, os.Chmod(file, 0o644), os.Chmod(dir, 0o755)) != nil { // the program may change its user
		return "", remove
	}
	return file, remove
}

func nodeVariables(hook string, value func(name string) string) []string {
	if hook == "" {
		return nil
	}
	return []string{fmt.Sprintf("NODE_OPTIONS=--require %q %s", hook, value("NODE_OPTIONS"))}
}

// node listens to a preloaded hook. The header of its notes is "NUMBER TARGET". The number grows with each stack that
// the hook captures, and the target is a descriptor or a path.
type node struct {
	mu        sync.Mutex
	announced map[string]stack // by target
	// started is the highest number before the first message. An older stack has only started a library's loop.
	started int
}

func openNode(p *process) runtime {
	if !strings.HasPrefix(path.Base(p.executable), "node") {
		return nil
	}
	return &node{announced: map[string]stack{}}
}

func (n *node) hear(_ context.Context, w tracer.Write, p Phase) {
	header, s := parseNote(w.Data)
	digits, target, _ := strings.Cut(header, " ")
	number, _ := strconv.Atoi(digits) // 0 for a note that is not the hook's
	n.mu.Lock()
	defer n.mu.Unlock()
	if p == Starting {
		n.started = max(n.started, number)
	}
	delete(n.announced, target)
	if number > n.started && s.own != nil {
		n.announced[target] = s.own
	}
}

func (n *node) read(_ context.Context, w tracer.Write) snapshot {
	n.mu.Lock()
	defer n.mu.Unlock()
	if s, found := n.announced[w.Target]; found {
		return snapshot{cause: s}
	}
	descriptor := strconv.Itoa(w.Descriptor)
	defer delete(n.announced, descriptor)
	return snapshot{cause: n.announced[descriptor]}
}
