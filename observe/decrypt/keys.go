// Package decrypt reads the TLS connections that end in mqlab, from the program's side.
//
// The tracer must know a statement while the thread that writes it stands still, so before the bytes reach any TLS
// server. That server therefore shares its keys. crypto/tls cannot open a record of a connection that it only watches.
package decrypt

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"crypto/subtle"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"

	"golang.org/x/crypto/chacha20poly1305"

	"github.com/mqlab/mqlab/observe/operation"
)

// Keys holds the secrets of the open connections. The zero value is ready to use.
type Keys struct {
	sessions sync.Map // by the client's random bytes
}

// The place of the random bytes in the first record of either side.
const randomAt, randomEnd = 11, 43

// session is the server's side of a connection, below TLS.
type session struct {
	net.Conn
	keys  *Keys
	swaps operation.Swaps

	mu                         sync.Mutex
	clientRandom, serverRandom []byte
	secrets                    map[string][]byte // by their labels in the key log
}

// Accept does the server's handshake, and returns the connection's plain text. The caller must close the result.
func (k *Keys) Accept(ctx context.Context, client net.Conn, certify func(serverName string) (*tls.Certificate, error)) (net.Conn, error) {
	s := &session{Conn: client, keys: k, secrets: map[string][]byte{}}
	server := tls.Server(s, &tls.Config{
		GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) { return certify(hello.ServerName) },
		CipherSuites:   []uint16{tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256}, // applies only to TLS 1.2
		NextProtos:     []string{"postgresql"},
		KeyLogWriter:   keyLog{s}, SessionTicketsDisabled: true, DynamicRecordSizingDisabled: true,
	})
	if err := server.HandshakeContext(ctx); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return &swapped{Conn: server, swaps: &s.swaps}, nil
}

func (s *session) Write(b []byte) (int, error) {
	s.mu.Lock()
	if s.serverRandom == nil && len(b) >= randomEnd {
		s.serverRandom = bytes.Clone(b[randomAt:randomEnd])
	}
	s.mu.Unlock()
	return s.Conn.Write(b)
}

func (s *session) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.keys.sessions.Delete(string(s.clientRandom))
	return s.Conn.Close()
}

// keyLog reads the lines of RFC 9850.
type keyLog struct{ *session }

func (l keyLog) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	var label string
	var secret []byte
	_, err := fmt.Sscanf(string(line), "%s %x %x", &label, &l.clientRandom, &secret)
	l.secrets[label] = secret
	l.keys.sessions.Store(string(l.clientRandom), l.session)
	return len(line), err
}

// opener returns the application data in a record, if the record has that sequence number.
type opener func(record []byte, number uint64) (plain []byte, ok bool)

// opener returns nil until the handshake has made the keys.
func (s *session) opener(client bool) opener {
	s.mu.Lock()
	defer s.mu.Unlock()
	if master := s.secrets["CLIENT_RANDOM"]; master != nil {
		return opener12(master, slices.Concat([]byte("key expansion"), s.serverRandom, s.clientRandom), client)
	}
	secret := s.secrets["SERVER_TRAFFIC_SECRET_0"]
	if client {
		secret = s.secrets["CLIENT_TRAFFIC_SECRET_0"]
	}
	if secret == nil {
		return nil
	}
	return opener13(secret)
}

// opener13 follows RFC 8446, sections 5.2 and 7.3. No constructor can fail, because the sizes are fixed.
func opener13(secret []byte) opener {
	hash, keySize := sha256.New, 16
	if len(secret) == sha512.Size384 {
		hash, keySize = sha512.New384, 32
	}
	expand := func(label string, size int) []byte {
		key, _ := hkdf.Expand(hash, secret, string([]byte{0, byte(size), byte(len(label))})+label+"\x00", size)
		return key
	}
	chacha, _ := chacha20poly1305.New(expand("tls13 key", chacha20poly1305.KeySize))
	ciphers, iv := []cipher.AEAD{gcm(expand("tls13 key", keySize)), chacha}, expand("tls13 iv", 12)
	return func(record []byte, number uint64) ([]byte, bool) {
		nonce := binary.BigEndian.AppendUint64(make([]byte, 4), number)
		subtle.XORBytes(nonce, nonce, iv)
		for i, c := range ciphers { // the key log does not name the cipher
			inner, err := c.Open(nil, nonce, record[headerSize:], record[:headerSize])
			if err != nil {
				continue
			}
			ciphers = ciphers[i : i+1]
			if plain, isData := bytes.CutSuffix(bytes.TrimRight(inner, "\x00"), []byte{applicationData}); isData {
				return plain, true
			}
			return nil, true
		}
		return nil, false
	}
}

// opener12 follows RFC 5246, sections 5 and 6.3, and RFC 5288.
func opener12(master, seed []byte, client bool) opener {
	mac := func(parts ...[]byte) []byte {
		h := hmac.New(sha256.New, master)
		h.Write(slices.Concat(parts...))
		return h.Sum(nil)
	}
	block := slices.Concat(mac(mac(seed), seed), mac(mac(mac(seed)), seed))
	c, salt := gcm(block[16:32]), block[36:40]
	if client {
		c, salt = gcm(block[:16]), block[32:36]
	}
	return func(record []byte, number uint64) ([]byte, bool) {
		const nonceEnd = headerSize + 8
		size := len(record) - nonceEnd - c.Overhead()
		if size < 0 {
			return nil, false
		}
		header := append(binary.BigEndian.AppendUint64(nil, number+1), record[:3]...) // the handshake has used the number 0
		header = binary.BigEndian.AppendUint16(header, uint16(size))
		plain, err := c.Open(nil, slices.Concat(salt, record[headerSize:nonceEnd]), record[nonceEnd:], header)
		return plain, err == nil
	}
}

func gcm(key []byte) cipher.AEAD {
	block, _ := aes.NewCipher(key)
	c, _ := cipher.NewGCM(block)
	return c
}
