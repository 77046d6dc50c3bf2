package stacks

import (
	"context"
	"debug/buildinfo"
	"debug/elf"
	"fmt"
	"go/version"
	"os"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/tracer"
)

// The layout of the runtime's private tables is known for these versions.
const oldestGo, newestGo = "go1.20", "go1.27"

// golang follows frame pointers. It only reads memory, and works for a stripped executable.
type golang struct {
	*process
	table  *goTable
	module string // the path of the main module
	root   string // the folder of the standard library; empty after -trimpath

	mu         sync.Mutex
	calls      map[uint64]stack // by return address
	goroutines uint64           // the address of runtime.allgs, or 0
}

func openGo(p *process) runtime {
	info, err := buildinfo.ReadFile(p.path("exe"))
	if err != nil {
		return nil
	}
	if !knownGo(info.GoVersion) {
		return unreadable(fmt.Sprintf("%s was built with %s, and mqlab reads only %s to %s", path.Base(p.executable), info.GoVersion, oldestGo, newestGo))
	}
	if p.memory, err = os.Open(p.path("mem")); err != nil {
		return nil
	}
	g := &golang{process: p, module: info.Main.Path, calls: map[uint64]stack{}}
	p.images("", func(file *elf.File, shift uint64) { g.table = findGoTable(p, file, shift, languageOf(info.GoVersion)) })
	if g.table == nil {
		return nil
	}
	g.root = strings.TrimSuffix(g.table.fileOf("runtime.main"), "runtime/proc.go")
	return g
}

func languageOf(release string) string {
	release, _, _ = strings.Cut(release, " ") // experiments follow
	return version.Lang(release)
}

func knownGo(release string) bool {
	language := languageOf(release)
	return version.Compare(language, oldestGo) >= 0 && version.Compare(language, newestGo) <= 0
}

func (g *golang) read(_ context.Context, w tracer.Write) snapshot {
	g.mu.Lock()
	defer g.mu.Unlock()
	s := snapshot{own: g.walk(w.FramePointer)}
	for _, other := range g.all(w.Goroutine) {
		if other != w.Goroutine {
			s.others = append(s.others, g.walk(g.savedFrame(other)))
		}
	}
	return s
}

const deepest = 256 // frames

func (g *golang) walk(pointer uint64) (s stack) {
	for pointer != 0 && len(s) < deepest {
		record := g.words(pointer, 2)
		caller, address := record[0], record[1]
		if g.calls[address] == nil {
			for _, f := range g.table.frames(address - 1) {
				g.calls[address] = append(g.calls[address], goFrame(f, g.root, g.module))
			}
		}
		if g.calls[address] == nil { // not Go code
			break
		}
		s, pointer = append(s, g.calls[address]...), caller
	}
	return s
}

var goBasics = lazy.Regexp(`^(runtime|internal|syscall|sync|time|context|io|bufio|os|crypto)(/|$)|^net$|^\.$`)

// goFrame judges a frame by its file. The name of the function misleads if the compiler has inlined a library.
func goFrame(f moment.Frame, root, module string) frame {
	for _, prefix := range []string{module + "/", "./"} { // after -trimpath
		if file, own := strings.CutPrefix(f.File, prefix); own && root == "" {
			f.File = file
			return frame{Frame: f, user: true}
		}
	}
	folder, standard := strings.CutPrefix(path.Dir(f.File), root)
	switch {
	case goBasics().MatchString(folder):
		return frame{Frame: f}
	case standard, moduleVersion().MatchString(folder), installed().MatchString(folder):
		return frame{Frame: f, library: folder}
	}
	return frame{Frame: f, user: true}
}

// all returns the goroutines. Without symbols, their list is the global slice that holds the current goroutine.
func (g *golang) all(current uint64) []uint64 {
	const fewest, most = 4, 1 << 16 // the runtime has some of its own
	list := func(header []uint64) []uint64 {
		if address, length, capacity := header[0], header[1], header[2]; address > most && fewest <= length && length <= capacity && capacity < most {
			return g.words(address, length)
		}
		return nil
	}
	if start, end := g.table.globals(); g.goroutines == 0 && current != 0 {
		words := g.words(start, (end-start)/8)
		for i := 0; i+3 <= len(words) && g.goroutines == 0; i++ {
			if slices.Contains(list(words[i:]), current) {
				g.goroutines = start + 8*uint64(i)
			}
		}
	}
	return list(g.words(g.goroutines, 3))
}

// savedFrame returns the frame pointer of a goroutine that is not running, or 0.
func (g *golang) savedFrame(goroutine uint64) uint64 {
	const low, high, savedStack, savedFrame = 0, 1, 7, 12 // words of runtime.g; older versions have the last at 13
	words := g.words(goroutine, savedFrame+2)
	for _, pointer := range words[savedFrame:] {
		if words[savedStack] != 0 && words[low] <= pointer && pointer < words[high] {
			return pointer
		}
	}
	return 0
}
