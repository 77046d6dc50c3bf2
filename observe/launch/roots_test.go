package launch

import (
	"crypto/x509"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/wire"
)

// writeRoot writes a new certificate into a folder.
func writeRoot(t *testing.T, dir string) (path, text string) {
	t.Helper()
	a, err := wire.NewAuthority()
	if err != nil {
		t.Fatal(err)
	}
	path, text = filepath.Join(dir, "own.pem"), string(asPEM([]*x509.Certificate{a.Root()}))
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path, text
}

// A parallel test could replace the cached files, and so hide the fault.
func TestAChangedCertificateIsReadAgain(t *testing.T) {
	a, err := wire.NewAuthority()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for round := range 2 {
		path, text := writeRoot(t, dir)
		if err := rootsOf(a, []string{"SSL_CERT_FILE=" + path}).write(dir); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(filepath.Join(dir, bundleName)); !strings.Contains(string(got), text) {
			t.Errorf("the bundle lacks the certificate of round %d: %v", round, err)
		}
	}
}

func TestNodeGetsOnlyTheCertificatesThatItLacks(t *testing.T) {
	t.Parallel()
	general, _ := writeRoot(t, t.TempDir())
	extra, usersOwn := writeRoot(t, t.TempDir())
	var tr trust
	defer tr.close()
	_, env, err := tr.apply([]string{"node", caFile}, []string{"SSL_CERT_FILE=" + general, "NODE_EXTRA_CA_CERTS=" + extra})
	if err != nil {
		t.Fatal(err)
	}
	got, err := os.ReadFile(valueOf(env, "NODE_EXTRA_CA_CERTS"))
	if want := string(asPEM([]*x509.Certificate{tr.authority.Root()})) + usersOwn; err != nil || string(got) != want {
		t.Errorf("Node gets %d bytes of certificates, want %d: %v", len(got), len(want), err)
	}
}
