package native

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/mqlab/mqlab/compose"
)

// leastJava is the minimum Java version of Kafka 4 and Pulsar 4.
const leastJava = 17

// JavaHelp is the hint for a missing JDK.
const JavaHelp = "apt-get install --no-install-recommends openjdk-17-jdk-headless, or set JAVA_HOME"

// findJava finds Java in JAVA_HOME or else on the PATH, and checks the version.
func findJava() (string, error) {
	path := ""
	if home := os.Getenv("JAVA_HOME"); home != "" {
		path = filepath.Join(home, "bin", "java")
		if _, err := os.Stat(path); err != nil {
			return "", fmt.Errorf("%w: JAVA_HOME is set, but there is no %s", compose.ErrMissing, path)
		}
	} else {
		var err error
		if path, err = exec.LookPath("java"); err != nil {
			return "", fmt.Errorf("%w: no java is on the PATH (%s)", compose.ErrMissing, JavaHelp)
		}
	}
	version, err := javaVersion(path)
	if err != nil {
		return "", fmt.Errorf("%w: %w", compose.ErrMissing, err)
	}
	if version < leastJava {
		return "", fmt.Errorf("%w: %s is Java %d, Java %d is needed (%s)", compose.ErrMissing, path, version, leastJava, JavaHelp)
	}
	return path, nil
}

// javaVersion reads the JDK's release file, and falls back to the much slower java -version.
func javaVersion(java string) (int, error) {
	whole, err := filepath.EvalSymlinks(java)
	if err != nil {
		return 0, fmt.Errorf("resolve %s: %w", java, err)
	}
	f, err := os.Open(filepath.Join(filepath.Dir(filepath.Dir(whole)), "release"))
	if err == nil {
		defer f.Close() //nolint:errcheck // read-only
		for s := bufio.NewScanner(f); s.Scan(); {
			if v, ok := strings.CutPrefix(s.Text(), "JAVA_VERSION="); ok {
				return majorJava(v)
			}
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	out, err := exec.CommandContext(ctx, java, "-version").CombinedOutput()
	if err != nil {
		return 0, fmt.Errorf("ask %s for its version: %w", java, err)
	}
	return majorJava(string(out))
}

var javaNumber = regexp.MustCompile(`(\d+)(?:\.(\d+))?`)

// majorJava returns 17 for "17.0.15" and 8 for "1.8.0_402".
func majorJava(text string) (int, error) {
	m := javaNumber.FindStringSubmatch(text)
	if m == nil {
		return 0, fmt.Errorf("no version number in %q", strings.TrimSpace(text))
	}
	if m[1] == "1" && m[2] != "" {
		return strconv.Atoi(m[2])
	}
	return strconv.Atoi(m[1])
}

// envJava holds extra JVM flags for every broker, such as -Xmx256m.
const envJava = "MQLAB_JAVA_OPTS"

// smallJava returns flags for a fast start and a small footprint: only the C1 compiler, and
// the serial collector. A static class-data archive, a larger heap, huge pages and skipping the bytecode
// verification together save only 2 to 8 % of a start's CPU time.
func smallJava() []string {
	return append([]string{"-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-XX:+ExitOnOutOfMemoryError"}, strings.Fields(os.Getenv(envJava))...)
}
