package files

import (
	"cmp"
	"context"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/sandbox/folder"
	"github.com/mqlab/mqlab/sandbox/store"
)

// Changes adds the files and the tables of SQLite that differ from a clone. A path in the working folder is relative.
func (f *Files) Changes(ctx context.Context, since *Files, d *store.Difference) error {
	before, after := since.View(), f.View()
	suspects, changed := map[string]bool{}, map[string]bool{}
	for _, side := range []*Files{since, f} {
		side.suspects(func(path string, whole bool) {
			if suspects[path] = true; whole {
				addTree(suspects, before, path)
				addTree(suspects, after, path)
			}
		})
	}
	for path := range suspects {
		if folder.Differs(before.Link(path), after.Link(path), f.pairs, since.pairs) {
			changed[min(store.DataFile(before, path), store.DataFile(after, path))] = true // a database sorts before its journal
		}
	}
	delete(changed, "")
	for _, path := range slices.Sorted(maps.Keys(changed)) {
		if err := f.compareWith(ctx, since, path, d); err != nil {
			d.Unread = append(d.Unread, store.Unread{Name: path, Err: err})
		}
	}
	return ctx.Err()
}

// suspects names the paths that may differ from the user's files. With whole, so may everything below the path.
func (f *Files) suspects(add func(path string, whole bool)) {
	if f.overlay == nil {
		add(".", true)
		add("../../tmp", true)
		return
	}
	for _, dir := range f.overlay.layers {
		upper := f.overlay.layer(dir).Upper
		_ = filepath.WalkDir(upper, func(path string, e fs.DirEntry, err error) error { // the function returns no error
			if err == nil {
				add(strings.TrimPrefix(filepath.Join(dir, path[len(upper):]), f.working+"/"), !e.IsDir() || folder.Opaque(path))
			}
			return nil
		})
	}
}

func addTree(paths map[string]bool, v confine.View, path string) {
	root := v.Link(path)
	_ = filepath.WalkDir(root, func(below string, _ fs.DirEntry, _ error) error { // the function returns no error
		paths[filepath.Join(path, below[len(root):])] = true
		return nil
	})
}

func (f *Files) compareWith(ctx context.Context, since *Files, path string, d *store.Difference) error {
	before, after := since.View(), f.View()
	if !store.IsSQLite(before.Path(path)) || !store.IsSQLite(after.Path(path)) {
		return compareWhole(ctx, before, after, path, d)
	}
	earlier, err := since.mirrors.Fixed(ctx, path, before.Path(path))
	if err != nil {
		return err
	}
	later, err := f.mirrors.Updated(ctx, path, after.Path(path))
	if err != nil {
		return err
	}
	return d.AddSQLite(ctx, path, earlier, later)
}

func compareWhole(ctx context.Context, before, after confine.View, path string, d *store.Difference) (failure error) {
	states := map[string][2]store.Table{}
	for side, view := range []confine.View{before, after} {
		err := store.ReadFile(ctx, view, path, func(name string, t store.Table, err error) {
			pair := states[name]
			pair[side], failure = t, cmp.Or(failure, err)
			states[name] = pair
		})
		if failure = cmp.Or(err, failure); failure != nil {
			return failure
		}
	}
	for _, pair := range states {
		d.Add("", pair[0], pair[1])
	}
	return nil
}
