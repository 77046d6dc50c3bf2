package stacks

import (
	"archive/zip"
	"cmp"
	"io/fs"
	"os"
	"path"
	"regexp"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/textfile"
	"github.com/mqlab/mqlab/observe/moment"
)

// javaApp tells the user's classes from those of libraries.
type javaApp struct {
	prefix  string // of the user's packages, with a final dot; empty if unknown
	project string // the folder in which Maven or Gradle has built the program, or ""
}

var (
	javaCommand = lazy.Regexp(`java_command: (?:\S+\.launcher\.\S+ )?(\S+)`)
	javaProject = lazy.Regexp(`java_class_path \(initial\): ((?:[^:\n]*/)?(?:target|build))/`)
	javaPackage = lazy.Regexp(`(?m)^\s*package\s+([\w.]+)`)
	startClass  = lazy.Regexp(`Start-Class: (\S+)`)
	mainClass   = lazy.Regexp(`Main-Class: (\S+)`)
	// organization matches the part of a class's package that the rest of the program shares.
	organization = lazy.Regexp(`^(?:\w+\.git(?:hub|lab)\.\w+\.|\w{2,3}\.\w+\.|\w+\.)`)
	// framework matches the main classes that only start the user's code.
	framework = lazy.Regexp(`^(org\.(apache|springframework|eclipse|jboss|codehaus|gradle|jruby)|io\.(quarkus|vertx|ktor|micronaut|helidon)|clojure|scala|play)\.`)
)

// group returns the first group of a pattern's first match, or "".
func group(pattern *regexp.Regexp, text string) string {
	if m := pattern.FindStringSubmatch(text); m != nil {
		return m[1]
	}
	return ""
}

// javaAppOf reads the answer to VM.command_line. The result is nil without such an answer.
func javaAppOf(answer string, absolute func(string) string) *javaApp {
	main, app := group(javaCommand(), answer), &javaApp{}
	switch {
	case main == "":
		return nil
	case strings.HasSuffix(main, ".jar"), strings.HasSuffix(main, ".war"):
		main = mainClassOf(absolute(main))
	case strings.HasSuffix(main, ".java"):
		text, _ := textfile.ReadBytes(absolute(main), textfile.Small) // the package is then unknown
		main = group(javaPackage(), string(text)) + "."
	}
	if main = path.Base(main); !framework().MatchString(main) { // without the module
		app.prefix = organization().FindString(main)
	}
	if output := group(javaProject(), answer); output != "" {
		app.project = path.Dir(absolute(output))
	}
	return app
}

func mainClassOf(jar string) string {
	archive, err := zip.OpenReader(jar)
	if err != nil {
		return ""
	}
	defer archive.Close() //nolint:errcheck // only read
	manifest, _ := fs.ReadFile(archive, "META-INF/MANIFEST.MF")
	return cmp.Or(group(startClass(), string(manifest)), group(mainClass(), string(manifest)))
}

var (
	// nativeID is hexadecimal before Java 19.
	nativeID   = lazy.Regexp(`(?:nid=|" #\d+ \[)(\w+)`)
	carrying   = lazy.Regexp(`Carrying virtual thread #(\d+)`)
	javaCall   = lazy.Regexp(`(?m)^\s+(?:at )?(?:[^\s(]*/)?([\pL_$][\pL\d_.$]*)\.([^.(\s]+)\((?:.*/)?([^:)]*):?(\d*)\)$`)
	javaBasics = lazy.Regexp(`^(java|sun|kotlin|scala|jdk\.internal\.(misc|vm|reflect)|jdk\.proxy\d*)\.`)
)

// threads reads the answer to Thread.print. carried is the virtual thread that the writer runs, or "".
func (app *javaApp) threads(dump string, writer int) (s snapshot, carried string) {
	for block := range strings.SplitSeq(dump, "\n\"") {
		if id, _ := strconv.ParseInt(group(nativeID(), block), 0, 0); int(id) == writer {
			s.own, carried = app.stack(block), group(carrying(), block)
		} else {
			s.others = append(s.others, app.stack(block))
		}
	}
	return s, carried
}

// withVirtual adds the virtual threads in the result of Thread.dump_to_file.
func (app *javaApp) withVirtual(s snapshot, dump, carried string) snapshot {
	for block := range strings.SplitSeq(dump, "\n#") {
		if strings.HasPrefix(block, carried+" ") {
			s.own = app.stack(block)
		} else if strings.Contains(block, `" virtual`) {
			s.others = append(s.others, app.stack(block))
		}
	}
	return s
}

// stack reads the frames of a thread. If a framework has called the user's method through a proxy, that proxy is the
// only trace of the method at the commit.
func (app *javaApp) stack(block string) (s stack) {
	var proxies stack
	for _, m := range javaCall().FindAllStringSubmatch(block, -1) {
		class, _, generated := strings.Cut(m[1], "$$")
		folder, name := path.Split(strings.ReplaceAll(class, ".", "/"))
		line, _ := strconv.Atoi(m[4]) // 0 for native and generated code
		f := frame{Frame: moment.Frame{Function: name + "." + m[2], Line: line}}
		if line > 0 && !generated {
			f.File = folder + m[3]
		}
		switch own := folder == "" || app.prefix != "" && strings.HasPrefix(class, app.prefix); {
		case own && strings.Contains(m[1], "CGLIB$$"):
			proxies = append(proxies, frame{Frame: moment.Frame{Function: f.Function}, user: true})
		case own && f.File != "":
			f.File, f.user = app.source(f.File), true
		case !own && !javaBasics().MatchString(class):
			f.library = javaLibrary(folder)
		}
		s = append(s, f)
	}
	if proxies != nil && !s.hasUser() {
		return append(s, proxies[0])
	}
	return s
}

// javaLibrary keeps enough of a package to tell Kafka's producer from its consumer.
func javaLibrary(folder string) string {
	const depth = 5
	parts := strings.Split(folder, "/")
	return path.Join(parts[:min(len(parts), depth)]...)
}

// source returns the whole path of a file if the project has it in the usual place.
func (app *javaApp) source(file string) string {
	for _, language := range []string{"java", "kotlin", "scala"} {
		whole := path.Join(app.project, "src/main", language, file)
		if _, err := os.Stat(whole); err == nil && app.project != "" {
			return whole
		}
	}
	return file
}
