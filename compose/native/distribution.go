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

// Distribution describes how to find and start the jars of a Java broker.
type Distribution struct {
	Product string
	Version string   // the version that `broker install` installs; must match pom.xml
	Files   fs.FS    // contains pom.xml
	HomeVar string   // the environment variable that points to the user's own installation
	HomeLib string   // the jar folder within that installation
	Foreign []string // substrings that identify jars for other platforms
	Flags   []string
	// Arrange writes the configuration and chooses the ports; main is the class
	// with its arguments.
	Arrange func(ctx context.Context, j *JVM, dir string) (main []string, ports []int, err error)
	// After runs in the installation folder once the jars are downloaded.
	After func(ctx context.Context, j *JVM, dir string) error
	// Made is the file that After creates. Install repeats After for an installation without that file.
	Made string
}

// JVM is a Java runtime with a class path.
type JVM struct {
	java    string
	Jars    []string
	Cache   string // the installation folder; empty for the user's own installation
	Flags   []string
	archive string // the class-data archive to use or create
	making  bool
}

const (
	libFolder   = "lib"
	archiveFile = "classes.jsa"
)

// installed returns the folder that `broker install` fills.
func (d Distribution) installed() (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("find the user's cache folder: %w", err)
	}
	return filepath.Join(cache, "mqlab", d.Product+"-"+d.Version), nil
}

// Missing returns an error with a hint if Java or the jars are unavailable.
func (d Distribution) Missing() error {
	_, err := d.jvm()
	return err
}

// Release returns the installed version, or "" for the user's own installation.
func (d Distribution) Release() string {
	if os.Getenv(d.HomeVar) != "" {
		return ""
	}
	return d.Version
}

// jvm finds Java and the jars, preferring the user's own installation.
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

// jvmInstalled returns a JVM with the jars from `broker install`.
func (d Distribution) jvmInstalled(java string) (*JVM, error) {
	j := &JVM{java: java, Flags: d.Flags}
	dir, err := d.installed()
	if err != nil {
		return nil, err
	}
	if strings.ContainsRune(dir, os.PathListSeparator) {
		return nil, fmt.Errorf("%w: Java cannot load jars from %s, because the path contains %q (set XDG_CACHE_HOME to another folder)", compose.ErrMissing, dir, os.PathListSeparator)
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

// Node configures a broker in dir.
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

// Tool returns the path of a JDK program, such as javac.
func (j *JVM) Tool(name string) string { return filepath.Join(filepath.Dir(j.java), name) }

// Plain returns a copy of the JVM without the class-data archive.
func (j *JVM) Plain() *JVM { return &JVM{java: j.java, Jars: j.Jars, Flags: j.Flags} }

// Command writes a java(1) argument file into dir and returns the command that uses the file.
func (j *JVM) Command(dir string, main ...string) ([]string, error) {
	// Libraries unpack files into the temporary folder and never delete them.
	args := slices.Concat([]string{"-Djava.io.tmpdir=" + dir}, j.Flags, smallJava())
	switch {
	case j.making:
		args = append(args, "-XX:ArchiveClassesAtExit="+j.archive)
	case j.archive != "":
		args = append(args, "-Xshare:auto", "-XX:SharedArchiveFile="+j.archive) // Java ignores an archive from another version
	}
	file, err := ArgsFile(dir, append(append(args, "-cp", ClassPath(j.Jars)), main...)...)
	return []string{j.java, file}, err
}

// ClassPath joins jars into a class path.
func ClassPath(jars []string) string { return strings.Join(jars, string(os.PathListSeparator)) }

// ArgsFile writes a Java argument file and returns the @FILE argument.
func ArgsFile(dir string, args ...string) (string, error) {
	file := filepath.Join(dir, "java.args")
	var b strings.Builder
	for _, a := range args {
		b.WriteString(quoteJava(a) + "\n")
	}
	return "@" + file, os.WriteFile(file, []byte(b.String()), 0o600)
}

// quoteJava quotes an argument for an argument file.
func quoteJava(a string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(a) + `"`
}
