//go:build linux

package sandbox

import (
	"testing"

	"github.com/mqlab/mqlab/sandbox/files"
	"github.com/mqlab/mqlab/scenario"
)

// A rename keeps a file's modification time. In these tests, the two files also have the same time and size.

func TestSwappedFiles(t *testing.T) {
	const setup = "mkdir a b; echo 1 >a/v; echo 2 >b/v; echo 3 >c; touch -r c a/v b/v"
	for _, mode := range []string{"overlay", "copy"} {
		for name, swap := range map[string]string{"files": "mv a/v x; mv b/v a/v; mv x b/v", "folders": "mv a x; mv b a; mv x b"} {
			t.Run(mode+"/"+name, func(t *testing.T) {
				t.Chdir(t.TempDir())
				t.Setenv(files.EnvMode, mode)
				w := openWorld(t, configOf(scenario.Test{Setup: setup}))
				saved := w.save()
				for range 2 { // after a Save, and after a Restore
					w.write("exec: " + swap + "; mv c x; mv x c")
					w.expectChanges("a/v -1 +1", "b/v -1 +1")
					must(t, w.Restore(t.Context(), saved))
					w.expect("file: a/v", "1")
					w.expectChanges()
				}
				w.write("exec: " + swap)
				must(t, w.Restore(t.Context(), w.save()))
				must(t, w.Restore(t.Context(), saved))
				w.expect("file: a/v", "1")
			})
		}
	}
}

func TestSwappedTables(t *testing.T) {
	address := original(t, scenario.ProbeMySQL)
	execute(t.Context(), t, address, "CREATE TABLE a AS SELECT 1 AS id; CREATE TABLE b AS SELECT 2 AS id")
	w := openWorld(t, configOf(scenario.Test{Probe: address + ": SELECT id FROM a"}))
	w.save() // writes the tables' files for the last time
	dir, err := w.try(address + ": SELECT concat(@@datadir, database())")
	must(t, err)
	shell(t, "cd "+dir+"; touch -r a.ibd b.ibd")
	saved := w.save()
	for range 3 { // MySQL gives a table's creation time in seconds, and a swap may fall into the same second
		w.execute(address, "RENAME TABLE a TO c, b TO a, c TO b")
		w.expectChanges("a -1 +1", "b -1 +1")
		must(t, w.Restore(t.Context(), saved))
		w.expect(address+": SELECT id FROM a", "1")
	}
	w.execute(address, "RENAME TABLE a TO c, b TO a, c TO b")
	w.save()
	must(t, w.Restore(t.Context(), saved))
	w.expect(address+": SELECT id FROM a", "1")
}
