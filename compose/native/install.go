package native

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/compose"
)

// copyJars is the Maven goal that copies an artifact's jars. The plugin's version is pinned,
// like the artifacts.
const copyJars = "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy-dependencies"

const (
	// installTimeout limits the download. 240 MB were measured to take half a minute.
	installTimeout = 15 * time.Minute
	// archiveTimeout limits the broker run that writes the class-data archive. That run is slow,
	// because no archive exists yet.
	archiveTimeout = 3 * time.Minute
)

// Install downloads a broker's jars with Maven into the user's cache folder and verifies them.
// Install also tries to create a class-data archive (JEP 350), which cuts the start time to a third.
// Repeating an interrupted installation redoes only the incomplete steps.
func (Provider) Install(ctx context.Context, o *compose.Opener, product string) error {
	driver, err := o.Registry.Driver(product)
	if err != nil {
		return err
	}
	p := o.Product(product)
	d, ok := p.Recipe.(Distribution)
	if !ok {
		if err := p.Recipe.Missing(); err != nil {
			return err
		}
		o.Say(product + " is installed")
		return nil
	}
	java, err := findJava()
	if err != nil {
		return err
	}
	dir, err := d.installed()
	if err != nil {
		return err
	}
	if _, err := checkJars(dir, filepath.Join(dir, libFolder), true); err != nil {
		if !errors.Is(err, fs.ErrNotExist) {
			o.Say(fmt.Sprintf("%s %s in %s is damaged and will be reinstalled: %v", product, d.Version, dir, err))
		}
		if err := resolve(ctx, o, d, java, dir); err != nil {
			return fmt.Errorf("install %s %s: %w", product, d.Version, err)
		}
	} else {
		o.Say(fmt.Sprintf("%s %s is already installed in %s", product, d.Version, dir))
	}
	if err := d.update(ctx, java, dir); err != nil {
		return fmt.Errorf("update %s %s: %w", product, d.Version, err)
	}
	if compose.Exists(filepath.Join(dir, archiveFile)) {
		return nil
	}
	start := time.Now()
	err = makeArchive(ctx, o, d, driver, java, dir)
	st, missing := os.Stat(filepath.Join(dir, archiveFile))
	if err = cmp.Or(err, missing); err != nil {
		o.Say(fmt.Sprintf("%s %s will start more slowly until you install it again: create the class-data archive: %v", product, d.Version, err))
		return ctx.Err()
	}
	o.Say(fmt.Sprintf("%s %s: class-data archive of %d MB after %.1f s", product, d.Version, st.Size()>>20, time.Since(start).Seconds()))
	return nil
}

// update completes an older mqlab's installation, and drops its outdated class-data archive.
func (d Distribution) update(ctx context.Context, java, dir string) error {
	if d.Made == "" || compose.Exists(filepath.Join(dir, d.Made)) {
		return nil
	}
	j, err := d.jvmInstalled(java)
	if err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Join(dir, archiveFile)); err != nil {
		return err
	}
	return d.After(ctx, j, dir)
}

// resolve downloads the jars into a temporary folder and renames the complete folder to dir.
func resolve(ctx context.Context, o *compose.Opener, d Distribution, java, dir string) error {
	mvn, err := exec.LookPath("mvn")
	if err != nil {
		return fmt.Errorf("%w: no mvn is on the PATH (apt-get install --no-install-recommends maven, or set %s to a distribution's folder)", compose.ErrMissing, d.HomeVar)
	}
	start := time.Now()
	if err := os.MkdirAll(filepath.Dir(dir), 0o755); err != nil {
		return err
	}
	if err := sweepInstalls(dir); err != nil {
		return err
	}
	fresh, err := os.MkdirTemp(filepath.Dir(dir), filepath.Base(dir)+".new-")
	if err != nil {
		return err
	}
	defer remove(fresh) //nolint:errcheck // already renamed on success
	at, err := safePath(fresh)
	if err != nil {
		return err
	}
	o.Say(fmt.Sprintf("%s %s: downloading the jars with Maven into %s", d.Product, d.Version, dir))
	if err := Configure(d.Files, at, nil, "pom.xml"); err != nil {
		return err
	}
	lib := filepath.Join(at, libFolder)
	ctx, cancel := context.WithTimeout(ctx, installTimeout)
	defer cancel()
	c := exec.CommandContext(ctx, mvn, "-B", "-q", "-f", filepath.Join(at, "pom.xml"), copyJars, "-DoutputDirectory="+lib, "-DincludeScope=runtime")
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // mvn is a script, so its Java child must be killed too
	c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGKILL) }
	c.WaitDelay = time.Second
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("resolve the jars: %w: %s", errors.Join(err, ctx.Err()), brokers.LastWords(out))
	}
	if err := d.dropForeign(lib); err != nil {
		return err
	}
	n, size, err := listJars(at, lib)
	if err != nil {
		return err
	}
	jars, err := filepath.Glob(filepath.Join(lib, "*.jar"))
	if err != nil {
		return err
	}
	if d.After != nil {
		if err := d.After(ctx, &JVM{java: java, Jars: jars, Flags: d.Flags}, at); err != nil {
			return err
		}
	}
	// A broker that runs from the damaged installation keeps its open files.
	if err := errors.Join(os.RemoveAll(dir), os.Rename(fresh, dir)); err != nil {
		return err
	}
	o.Say(fmt.Sprintf("%s %s: %d jars, %d MB after %.1f s", d.Product, d.Version, n, size>>20, time.Since(start).Seconds()))
	return nil
}

// sweepInstalls deletes the temporary folders of killed installations. A folder younger than
// installTimeout may still be in use.
func sweepInstalls(dir string) error {
	left, err := filepath.Glob(dir + ".new-*")
	if err != nil {
		return err
	}
	for _, l := range left {
		st, err := os.Stat(l)
		if err != nil || time.Since(st.ModTime()) < installTimeout {
			continue
		}
		if err := os.RemoveAll(l); err != nil {
			return err
		}
	}
	return nil
}

// dropForeign deletes the jars for other platforms.
func (d Distribution) dropForeign(lib string) error {
	files, err := os.ReadDir(lib)
	if err != nil {
		return err
	}
	for _, f := range files {
		for _, part := range d.Foreign {
			if strings.Contains(f.Name(), part) {
				if err := os.Remove(filepath.Join(lib, f.Name())); err != nil && !errors.Is(err, fs.ErrNotExist) {
					return err
				}
			}
		}
	}
	return nil
}

// makeArchive starts the broker, sends a test message and stops the broker gracefully. Java
// writes the archive on exit.
func makeArchive(ctx context.Context, o *compose.Opener, d Distribution, driver brokers.Driver, java, dir string) error {
	ctx, cancel := context.WithTimeout(ctx, archiveTimeout)
	defer cancel()
	j, err := d.jvmInstalled(java)
	if err != nil {
		return err
	}
	archive := filepath.Join(dir, archiveFile)
	fresh := fmt.Sprintf("%s.new-%d", archive, os.Getpid())
	defer os.Remove(fresh) //nolint:errcheck // already renamed on success
	j.archive, j.making = fresh, true
	p, err := startNode(ctx, o, driver, archiveTimeout, func(ctx context.Context, dir string) (*compose.Node, error) { return d.nodeOf(ctx, j, dir) })
	if err != nil {
		return err
	}
	if err := errors.Join(p.Act(ctx, brokers.Stop), p.Release()); err != nil {
		return err
	}
	return os.Rename(fresh, archive)
}
