package files

import (
	"reflect"
	"slices"
	"testing"
)

func TestEachWritableMountOfAContainerGetsACopy(t *testing.T) {
	layers, got := planRoot([]mounted{
		{path: "/", folder: true},
		{path: "/proc/sys", folder: true, writable: true},
		{path: "/dev/shm", folder: true, writable: true},
		{path: "/app/node_modules", folder: true, writable: true},
		{path: "/app", folder: true},
		{path: "/etc/hosts", writable: true},
		{path: "/shop.db", writable: true},
	})
	if want := []string{"/", "/app/node_modules", "/dev/shm"}; !slices.Equal(layers, want) {
		t.Errorf("the layers are %q, want %q", layers, want)
	}
	want := &root{Shown: []string{"/dev", "/proc", "/sys", "/app", "/etc/hosts"}, Files: []string{"/shop.db"}, ReadOnly: true}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
