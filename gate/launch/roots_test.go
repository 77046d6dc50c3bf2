package launch

import (
	"crypto/x509"
	"os"
	"path/filepath"
	"testing"

	"github.com/mqlab/mqlab/gate/wire"
)

func TestNodeGetsOnlyTheCertificatesThatItLacks(t *testing.T) {
	t.Parallel()
	newFile := func() (path, text string) {
		a, err := wire.NewAuthority()
		if err != nil {
			t.Fatal(err)
		}
		path, text = filepath.Join(t.TempDir(), "ca.pem"), string(asPEM([]*x509.Certificate{a.Root()}))
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path, text
	}
	general, _ := newFile()
	extra, usersOwn := newFile()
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
