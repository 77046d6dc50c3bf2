package stacks

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/moment"
)

type frame struct {
	moment.Frame
	user    bool
	library string // empty for the user's code, and for the parts of a runtime that all libraries use
}

// stack begins with the innermost frame.
type stack []frame

// snapshot holds the stacks of a process at a write.
type snapshot struct {
	own    stack   // of the writer
	cause  stack   // has handed the write over, if the runtime knows that
	others []stack // of the other threads and tasks
}

func isUser(f frame) bool { return f.user }

func (s stack) hasUser() bool { return slices.ContainsFunc(s, isUser) }

// key is the same for stacks with the same lines of the user.
func (s stack) key() string {
	var b strings.Builder
	for _, f := range s {
		if f.user {
			fmt.Fprintln(&b, f.Frame, f.Function)
		}
	}
	return b.String()
}

// frames returns the user's frames. If a library has called the user's code, the frames that have only started that
// library are left out.
func (s stack) frames() (frames []moment.Frame) {
	outermost := 0
	for i, f := range s {
		if !f.user {
			continue
		}
		if i > 0 && !s[i-1].user {
			outermost = len(frames)
		}
		frames = append(frames, f.Frame)
	}
	if outermost > 0 {
		frames = frames[:outermost]
	}
	return slices.CompactFunc(frames, func(a, b moment.Frame) bool { return a.String() == b.String() })
}

// named replaces the guess about the user's code, if the stack has a frame in the code that the user has named.
func (s stack) named(code []string) stack {
	within := func(f frame) bool { return slices.ContainsFunc(code, f.within) }
	if !slices.ContainsFunc(s, within) {
		return s
	}
	s = slices.Clone(s)
	for i := range s {
		s[i].user = within(s[i])
	}
	return s
}

func (s snapshot) named(code []string) snapshot {
	all := snapshot{own: s.own.named(code), cause: s.cause.named(code)}
	for _, other := range s.others {
		all.others = append(all.others, other.named(code))
	}
	return all
}

// within reports whether a frame lies in a folder or a package, and not in a library below it.
func (f frame) within(code string) bool {
	file := "/" + moduleVersion().ReplaceAllString(f.File, "") + "/"
	for _, folder := range []string{code, strings.ReplaceAll(code, ".", "/")} {
		folder = strings.Trim(path.Clean(folder), "/")
		if at := strings.LastIndex(file, "/"+folder+"/"); at >= 0 && folder != "" {
			return !installed().MatchString(file[at+len(folder):])
		}
	}
	return false
}

var (
	moduleVersion = lazy.Regexp(`@v\d[^/]*`)
	installed     = lazy.Regexp(`.*/(?:site-packages|dist-packages|node_modules|\.yarn|gems|vendor_ruby|vendor)/([^/]+)`)
	// incidental also matches the marks of capital letters in Go's module cache.
	incidental = lazy.Regexp(`^.*/(pkg/mod|vendor)/|@v\d[^/]*|-\d[^/]*$|!`)
	// builtIn matches generated code, the standard libraries, and the launchers of tools.
	builtIn = lazy.Regexp(`^[^/]|^$|/lib(64)?/([\w-]+-linux-\w+/)?(python\d|ruby/)|^/usr/share/(nodejs|ruby)/|/bin/[^/.]+$`)
)

// packageOf returns the name of a library without its version, and without the folder in which it is installed.
func packageOf(library string) string {
	return strings.ToLower(incidental().ReplaceAllString(library, ""))
}

// scripted returns the frame of an interpreted language, in which the path tells whose code it is.
func scripted(f moment.Frame) frame {
	if m := installed().FindStringSubmatch(f.File); m != nil {
		return frame{Frame: f, library: m[1]}
	}
	return frame{Frame: f, user: f.Line > 0 && !builtIn().MatchString(f.File)}
}
