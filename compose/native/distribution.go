package native

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/compose"
)

// Distribution is a broker that runs on Java: where its jars are and how it is
// started with them.
type Distribution struct {
	Product string
	Version string   // that is installed by `broker install`; the pom says the same
	Files   fs.FS    // with the pom
	HomeVar string   // the variable with a folder of the product's own distribution
	HomeLib string   // where the jars lie in it
	Foreign []string // parts of the names of jars for other systems
	Flags   []string
	// Arrange writes the configuration and chooses the ports; main is the class
	// with its arguments.
	Arrange func(ctx context.Context, j *JVM, dir string) (main []string, ports []int, err error)
	// After runs when the jars are installed, in the folder they lie in.
	After func(ctx context.Context, j *JVM, dir string) error
}

// JVM is a Java with a class path.
type JVM struct {
	java    string
	Jars    []string
	Cache   string // the installed distribution's folder; empty for one of the user's own
	Flags   []string
	archive string // a class-data archive to use, or to make
	making  bool
}

const (
	libFolder   = "lib"
	archiveFile = "classes.jsa"
)

// installed is where `broker install` puts a distribution.
func (d Distribution) installed() (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("find the user's cache folder: %w", err)
	}
	return filepath.Join(cache, "mqlab", d.Product+"-"+d.Version), nil
}

// Missing says what helps.
func (d Distribution) Missing() error {
	_, err := d.jvm()
	return err
}

// Release is the installed version; nobody knows that of the user's own folder.
func (d Distribution) Release() string {
	if os.Getenv(d.HomeVar) != "" {
		return ""
	}
	return d.Version
}

// jvm finds Java and the jars: of the user's own distribution, or installed.
func (d Distribution) jvm() (*JVM, error) {
	java, err := findJava()
	if err != nil {
		return nil, err
	}
	j := &JVM{java: java, Flags: d.Flags}
	if home := os.Getenv(d.HomeVar); home != "" {
		j.Jars, err = filepath.Glob(filepath.Join(home, d.HomeLib, "*.jar"))
		if err != nil || len(j.Jars) == 0 {
			return nil, fmt.Errorf("%w: %s is set, but there are no jars in %s", compose.ErrMissing, d.HomeVar, filepath.Join(home, d.HomeLib))
		}
		slices.Sort(j.Jars)
		return j, nil
	}
	return d.jvmInstalled(java)
}

// jvmInstalled is the jvm of what `broker install` has put into the cache.
func (d Distribution) jvmInstalled(java string) (*JVM, error) {
	j := &JVM{java: java, Flags: d.Flags}
	dir, err := d.installed()
	if err != nil {
		return nil, err
	}
	if strings.ContainsRune(dir, os.PathListSeparator) {
		return nil, fmt.Errorf("%w: Java takes no jars from %s, whose name has a %c in it (XDG_CACHE_HOME names another folder)", compose.ErrMissing, dir, os.PathListSeparator)
	}
	help := fmt.Sprintf("mqlab broker install %s, or set %s", d.Product, d.HomeVar)
	j.Jars, err = checkJars(dir, filepath.Join(dir, libFolder), false)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w: %s is not installed (%s)", compose.ErrMissing, d.Product, help)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: the installed %s is damaged: %w (%s)", compose.ErrMissing, d.Product, err, help)
	}
	j.Cache = dir
	if archive := filepath.Join(dir, archiveFile); compose.Exists(archive) {
		j.archive = archive
	}
	return j, nil
}

// Node lays out a broker.
func (d Distribution) Node(ctx context.Context, dir string) (*compose.Node, error) {
	j, err := d.jvm()
	if err != nil {
		return nil, err
	}
	return d.nodeOf(ctx, j, dir)
}

func (d Distribution) nodeOf(ctx context.Context, j *JVM, dir string) (*compose.Node, error) {
	main, ports, err := d.Arrange(ctx, j, dir)
	if err != nil {
		return nil, err
	}
	argv, err := j.Command(dir, main...)
	if err != nil {
		return nil, err
	}
	n := &compose.Node{Commands: [][]string{argv}, Env: []string{"PATH=" + os.Getenv("PATH"), "HOME=" + dir, "LANG=C.UTF-8"}, Ports: ports}
	if j.Cache != "" {
		n.Version = d.Version
	}
	return n, nil
}

// Tool is the path of a program of the same Java.
func (j *JVM) Tool(name string) string { return filepath.Join(filepath.Dir(j.java), name) }

// Plain is the same Java without an archive of classes.
func (j *JVM) Plain() *JVM { return &JVM{java: j.java, Jars: j.Jars, Flags: j.Flags} }

// Command writes the long arguments into a file of the broker's folder, as
// java(1) takes them, and returns the short command.
func (j *JVM) Command(dir string, main ...string) ([]string, error) {
	// Libraries are unpacked into the folder for temporary files and left there.
	args := slices.Concat([]string{"-Djava.io.tmpdir=" + dir}, j.Flags, smallJava())
	switch {
	case j.making:
		args = append(args, "-XX:ArchiveClassesAtExit="+j.archive)
	case j.archive != "":
		args = append(args, "-Xshare:auto", "-XX:SharedArchiveFile="+j.archive) // one of another Java is passed over
	}
	file, err := ArgsFile(dir, append(append(args, "-cp", ClassPath(j.Jars)), main...)...)
	return []string{j.java, file}, err
}

// ClassPath is how Java takes several jars.
func ClassPath(jars []string) string { return strings.Join(jars, string(os.PathListSeparator)) }

// ArgsFile writes arguments into a file and returns the one that names it.
func ArgsFile(dir string, args ...string) (string, error) {
	file := filepath.Join(dir, "java.args")
	var b strings.Builder
	for _, a := range args {
		b.WriteString(quoteJava(a) + "\n")
	}
	return "@" + file, os.WriteFile(file, []byte(b.String()), 0o600)
}

// quoteJava quotes an argument for such a file.
func quoteJava(a string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(a) + `"`
}
