package launch

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"software.sslmate.com/src/go-pkcs12"

	"github.com/mqlab/mqlab/internal/textfile"
	"github.com/mqlab/mqlab/observe/wire"
)

// The files with the certificates that a program trusts.
const (
	bundleName = "ca.pem"
	storeName  = "truststore.p12"
	// extraName leaves out the machine's certificates. Node does not need them, and would parse them at each start.
	extraName = "extra.pem"
)

var machineBundles = []string{
	"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem",
}

// roots holds the certificates that a program trusts: mqlab's own, and those in the files of two variables.
// The program needs the latter for its other servers.
type roots struct {
	authority   *wire.Authority
	file, extra string // as PEM
}

func rootsOf(a *wire.Authority, env []string) roots {
	return roots{a, readPEM(valueOf(env, "SSL_CERT_FILE")), readPEM(valueOf(env, "NODE_EXTRA_CA_CERTS"))}
}

func readPEM(files ...string) string {
	var texts []string
	for _, file := range files {
		text, _ := textfile.ReadBytes(file, textfile.Small) // each system has only some of the files
		texts = append(texts, string(text))
	}
	return strings.Join(texts, "\n")
}

// encodedRoots has the content of the files, by name.
type encodedRoots struct {
	roots roots
	files map[string][]byte
}

// latestRoots saves the slow encoding, because all experiments of a test need the same files.
var latestRoots atomic.Pointer[encodedRoots]

func (r roots) write(dir string) (err error) {
	encoded := latestRoots.Load()
	if encoded == nil || encoded.roots != r {
		if encoded, err = r.encode(); err != nil {
			return err
		}
		latestRoots.Store(encoded)
	}
	for name, content := range encoded.files {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), content, 0o644))
	}
	return err
}

func (r roots) encode() (*encodedRoots, error) {
	all := r.with(r.file, r.extra, readPEM(machineBundles...))
	store, err := pkcs12.LegacyDES.EncodeTrustStore(all, pkcs12.DefaultPassword) // readable by Java 8
	return &encodedRoots{r, map[string][]byte{bundleName: asPEM(all), storeName: store, extraName: asPEM(r.with(r.extra))}}, err
}

// with returns mqlab's certificate and those in some texts.
func (r roots) with(texts ...string) []*x509.Certificate {
	all := []*x509.Certificate{r.authority.Root()}
	for _, text := range texts {
		for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
			if root, err := x509.ParseCertificate(block.Bytes); err == nil && !slices.ContainsFunc(all, root.Equal) {
				all = append(all, root)
			}
		}
	}
	return all
}

func asPEM(certificates []*x509.Certificate) (text []byte) {
	for _, c := range certificates {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})...)
	}
	return text
}
