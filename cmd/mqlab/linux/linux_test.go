package linux

import (
	"bytes"
	"compress/gzip"
	"debug/elf"
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// executable returns the head of a static executable, and a word that tells files apart.
func executable(machine elf.Machine, word string) []byte {
	head := elf.Header64{Machine: uint16(machine), Version: 1, Type: uint16(elf.ET_EXEC)}
	copy(head.Ident[:], elf.ELFMAG+"\x02\x01\x01")
	b, _ := binary.Append(nil, binary.LittleEndian, head) // the header has a fixed size
	return append(b, word...)
}

func TestFind(t *testing.T) {
	dir := t.TempDir()
	self := filepath.Join(dir, "mqlab")
	write := func(name string, content []byte) {
		t.Helper()
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, content, 0o666)); err != nil {
			t.Fatal(err)
		}
	}
	var packed bytes.Buffer
	expect := func(architecture, want string) {
		t.Helper()
		got, err := find(self, packed.String(), architecture)
		if err != nil {
			got = []byte(err.Error())
		}
		if !strings.Contains(string(got), want) {
			t.Errorf("%s: got %q, want %q", architecture, got, want)
		}
	}
	t.Setenv(Env, "")
	write("mqlab", executable(elf.EM_X86_64, "itself"))
	expect("amd64", "itself")
	expect("s390x", "needs amd64 or arm64")
	expect("arm64", `GOOS=linux GOARCH=arm64 CGO_ENABLED=0 go build -o "`)
	write("linux_arm64/mqlab", executable(elf.EM_AARCH64, "installed"))
	expect("arm64", "installed")
	write("mqlab-linux-arm64", executable(elf.EM_AARCH64, "beside"))
	expect("arm64", "beside")
	w := gzip.NewWriter(&packed)
	if _, err := w.Write(executable(elf.EM_AARCH64, "carried")); errors.Join(err, w.Close()) != nil {
		t.Fatal(err)
	}
	expect("arm64", "carried")
	expect("amd64", "itself")
	t.Setenv(Env, filepath.Join(dir, "linux_arm64/mqlab"))
	expect("arm64", "installed")
	expect("amd64", "is not a static executable for linux/amd64")
}
