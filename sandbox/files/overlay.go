package files

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/mqlab/mqlab/internal/tempdir"
	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/sandbox/folder"
)

// overlay is a mount namespace in which all mounts are read-only, and overlays cover the folders. No process lives in
// the namespace. It ends when its descriptors close, so a killed mqlab leaves no mount.
type overlay struct {
	layers          []string // the covered folders
	newRoot         *root    // nil outside a container
	dir             string   // has the upper and the work folders
	root, namespace *os.File
}

// layer is a single mount of overlayfs.
type layer struct{ Lower, Upper, Work string }

func newOverlay(ctx context.Context, parent, working string) (*overlay, error) {
	layers, err := chooseLayers(working)
	if err != nil {
		return nil, err
	}
	o := &overlay{layers: layers}
	_, failures, err := o.mount(ctx, parent, nil)
	o.layers = slices.DeleteFunc(layers, func(dir string) bool { return failures[dir] != "" })
	for _, needed := range []string{working, confine.View{Dir: working}.Resolve(os.TempDir())} {
		why := "it contains a mount point"
		for dir, failure := range failures {
			if confine.Within(needed, dir) {
				why = failure
			}
		}
		if err == nil && !o.covers(needed) {
			err = fmt.Errorf("cover %s: %s", needed, why)
		}
	}
	if err != nil {
		o.close()
		return nil, errors.Join(err, tempdir.Remove(o.dir))
	}
	return o, nil
}

// covers is true for what a container has read-only, because such a write fails in production too.
func (o *overlay) covers(path string) bool {
	if o.newRoot != nil {
		return !ofKernel(path)
	}
	return slices.ContainsFunc(o.layers, func(dir string) bool { return confine.Within(path, dir) })
}

func (o *overlay) layer(lower string) layer {
	name := fmt.Sprintf("%.8x", sha256.Sum256([]byte(lower)))
	return layer{lower, filepath.Join(o.dir, "upper", name), filepath.Join(o.dir, "work", name)}
}

// remount starts anew with the writes of another overlay, which may be nil. The kernel forbids changes to the upper
// folder of a mounted overlay.
func (o *overlay) remount(ctx context.Context, parent string, from *overlay) (folder.Pairs, error) {
	old := o.dir
	pairs, failures, err := o.mount(ctx, parent, from)
	for dir, failure := range failures {
		if _, gone := os.Stat(dir); gone == nil {
			err = fmt.Errorf("cover %s: %s", dir, failure)
		}
	}
	return pairs, errors.Join(err, tempdir.Remove(old))
}

// mount returns the files that it has copied, and why each folder that stays read-only could not be covered.
func (o *overlay) mount(ctx context.Context, parent string, from *overlay) (pairs folder.Pairs, failures map[string]string, err error) {
	if o.dir, err = os.MkdirTemp(parent, ""); err == nil && from != nil {
		pairs, err = folder.Mirror(ctx, filepath.Join(from.dir, "upper"), filepath.Join(o.dir, "upper"), nil, nil)
	}
	var layers []layer
	for _, dir := range o.layers {
		if err != nil {
			break
		}
		l := o.layer(dir)
		layers, err = append(layers, l), cmp.Or(os.MkdirAll(l.Upper, 0o700), os.MkdirAll(l.Work, 0o700))
		if info, gone := os.Stat(dir); gone == nil && from == nil {
			err = cmp.Or(err, folder.Adopt(l.Upper, info))
		}
	}
	if err != nil {
		return nil, nil, fmt.Errorf("prepare the overlay: %w", err)
	}
	failures, err = o.enter(ctx, layers, from == nil)
	return pairs, failures, err
}

func (o *overlay) close() { _, _ = o.root.Close(), o.namespace.Close() } // either may be nil
