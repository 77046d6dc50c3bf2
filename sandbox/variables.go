package sandbox

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
)

var (
	choosesCompiler = lazy.Regexp(`-XX:[+-]?Tiered|-XX:CompilationMode|-X(int|comp)\b`)
	choosesArchive  = lazy.Regexp(`-XX:[+-]?(SharedArchive|ArchiveClasses|AutoCreateShared|AOT)|-Xshare:|-(javaagent|agentlib|agentpath):`) // an agent rules an archive out
)

// Variables returns the environment with which a command starts quickly. The user's own choices stay as they are.
func (c *Caches) Variables(command, env []string) []string {
	c.with(func() {
		env = slices.Clone(env)
		chosen := strings.Join(slices.Concat(command, env), " ")
		env = prepend(env, "JAVA_TOOL_OPTIONS", c.compilerFlags(chosen))
		env = prepend(env, "JDK_JAVA_OPTIONS", c.archiveFlags(chosen))
		if ownCache := position(env, "NODE_COMPILE_CACHE") >= 0; !ownCache && (c.filling || c.cached) {
			env = append(env, "NODE_COMPILE_CACHE="+filepath.Join(c.dir, nodeCache))
		}
		if ownCache := position(env, "PYTHONPYCACHEPREFIX") >= 0; !ownCache && c.Bytecode && (c.filling || c.compiled) {
			env = append(env, "PYTHONPYCACHEPREFIX="+filepath.Join(c.dir, pythonCache))
		}
		if !c.filling {
			return
		}
		env = prepend(env, "NODE_OPTIONS", "--require="+strconv.Quote(filepath.Join(c.dir, nodeHook)))
		if i := position(env, "PYTHONDONTWRITEBYTECODE"); i >= 0 { // the sandbox takes these writes like any other
			env, c.unblocked = slices.Delete(env, i, i+1), true
		}
	})
	return env
}

// lenient is for the versions that do not know a flag.
const lenient = "-XX:+IgnoreUnrecognizedVMOptions "

// compilerFlags come before all other flags of the JVM, so those that a script adds win too. A second choice of a garbage
// collector would be an error, so the serial collector only becomes the default.
func (c *Caches) compilerFlags(chosen string) string {
	if c.noFlags || choosesCompiler().MatchString(chosen) {
		return ""
	}
	c.flagged = c.flagged || c.filling
	return lenient + "-XX:TieredStopAtLevel=1 -XX:+NeverActAsServerClassMachine"
}

// archiveFlags go into a variable that Java 8 does not read. It would refuse them in JAVA_TOOL_OPTIONS, even if lenient.
func (c *Caches) archiveFlags(chosen string) string {
	archive := "'" + filepath.Join(c.dir, archiveName) + "' -Xlog:cds*=off"
	switch {
	case c.noArchive, choosesArchive().MatchString(chosen):
	case c.filling:
		return lenient + "-XX:ArchiveClassesAtExit=" + archive
	case c.archived:
		return lenient + "-XX:SharedArchiveFile=" + archive
	}
	return ""
}

// position finds a variable, or returns -1.
func position(env []string, name string) int {
	return slices.IndexFunc(env, func(variable string) bool { return strings.HasPrefix(variable, name+"=") })
}

// prepend puts some flags before those that a variable has.
func prepend(env []string, name, flags string) []string {
	switch i := position(env, name); {
	case flags == "":
	case i < 0:
		env = append(env, name+"="+flags)
	default:
		env[i] = name + "=" + flags + " " + strings.TrimPrefix(env[i], name+"=")
	}
	return env
}
