package wire

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"net"
	"time"
)

// Authority issues the proxy's certificates. Its key exists only in memory.
type Authority struct{ root *tls.Certificate }

// NewAuthority creates a certificate authority with a new key.
func NewAuthority() (*Authority, error) {
	root, err := issue(&x509.Certificate{Subject: pkix.Name{CommonName: "mqlab test CA"}, IsCA: true, KeyUsage: x509.KeyUsageCertSign}, nil)
	if err != nil {
		return nil, fmt.Errorf("create a certificate authority: %w", err)
	}
	return &Authority{root}, nil
}

// Root returns the certificate that programs must trust.
func (a *Authority) Root() *x509.Certificate { return a.root.Leaf }

// Issue returns a server certificate for this machine and for further host names or IP addresses.
func (a *Authority) Issue(hosts ...string) (*tls.Certificate, error) {
	leaf := &x509.Certificate{Subject: pkix.Name{CommonName: "mqlab proxy"},
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}}
	for _, host := range append([]string{"localhost", loopback, "::1"}, hosts...) {
		if ip := net.ParseIP(host); ip != nil {
			leaf.IPAddresses = append(leaf.IPAddresses, ip)
		} else if host != "" {
			leaf.DNSNames = append(leaf.DNSNames, host)
		}
	}
	return issue(leaf, a.root)
}

// issue signs a template. Without an issuer the certificate is self-signed.
func issue(template *x509.Certificate, issuer *tls.Certificate) (*tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	if issuer == nil {
		issuer = &tls.Certificate{Leaf: template, PrivateKey: key}
	}
	// A program's clock may skip months during a test.
	template.NotBefore, template.NotAfter = time.Now().Add(-time.Hour), time.Now().AddDate(1, 0, 0)
	template.BasicConstraintsValid = true
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.Leaf, key.Public(), issuer.PrivateKey)
	if err != nil {
		return nil, err
	}
	leaf, err := x509.ParseCertificate(der)
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}, err
}
