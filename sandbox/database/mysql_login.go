package database

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"

	"github.com/mqlab/mqlab/scenario"
)

// The capabilities in the client/server protocol of MySQL.
const (
	withDatabase   = 1 << 3
	withZlib       = 1 << 5
	withTLS        = 1 << 11
	withPlugin     = 1 << 19
	withAttributes = 1 << 20
	withZstd       = 1 << 26
	// everywhere is what each version of both products can do.
	everywhere = 0x3ff7ff &^ withZlib
)

const (
	packetHeader = 4  // bytes; the last is the sequence number
	loginHeader  = 36 // bytes before the user; a request for TLS has no more
	sha2Plugin   = "caching_sha2_password"
)

func readPacket(from io.Reader) ([]byte, error) {
	return readMessage(from, func(h []byte) uint32 { return packetHeader + binary.LittleEndian.Uint32(h)&0xffffff })
}

func writePacket(to io.Writer, number byte, body []byte) error {
	_, err := to.Write(append(binary.LittleEndian.AppendUint32(nil, uint32(number)<<24|uint32(len(body))), body...))
	return err
}

// mysqlGreeting is the first packet of a server.
type mysqlGreeting struct {
	body         []byte
	version      Version
	session      uint32
	low, high    []byte // the halves of the capabilities in body
	capabilities uint32
}

func readGreeting(from io.Reader) (*mysqlGreeting, error) {
	const protocol, lowAt, highAt = 10, 13, 18
	packet, err := readPacket(from)
	if err != nil {
		return nil, err
	}
	body := packet[packetHeader:]
	version, rest, _ := bytes.Cut(body, []byte{0})
	if len(rest) < highAt+2 || body[0] != protocol {
		return nil, fmt.Errorf("the server says %q", body)
	}
	g := &mysqlGreeting{body: body, version: parseVersion(string(version[1:])), low: rest[lowAt:], high: rest[highAt:]}
	g.session = binary.LittleEndian.Uint32(rest)
	g.capabilities = uint32(binary.LittleEndian.Uint16(g.low)) | uint32(binary.LittleEndian.Uint16(g.high))<<16
	return g, nil
}

// greet offers TLS if the client can have it, and no compression, which would hide the statements.
func (c *Client) greet(g *mysqlGreeting) {
	if g.capabilities &^= withZlib | withZstd | withTLS; c.Secure != nil {
		g.capabilities |= withTLS
	}
	binary.LittleEndian.PutUint16(g.low, uint16(g.capabilities))
	binary.LittleEndian.PutUint16(g.high, uint16(g.capabilities>>16))
	c.greeted = g
	_ = writePacket(c, 0, g.body) // the next read notices a client that has gone
}

// greetAsMySQL greets like the server that will probably start. The start itself takes too long for a guess.
// To a mail client, the salt reads as a refusal.
func (c *Client) greetAsMySQL(ctx context.Context) {
	v := Version{Major: 8}
	if installed := Installed(ctx, scenario.ProbeMySQL); installed != nil {
		v = installed[0].Version
	}
	version, plugin := fmt.Sprintf("%d.%d.99", v.Major, v.Minor), sha2Plugin
	if v.MariaDB {
		version, plugin = "5.5.5-"+version+"-MariaDB", "mysql_native_password"
	}
	var packet bytes.Buffer
	_ = writePacket(&packet, 0, []byte("\x0a"+version+"\x00\x00\x00\x00\x00no-proof\x00\x00\x00\x2d\x02\x00\x00\x00\x15"+
		strings.Repeat("\x00", 10)+"\n421 mqlab\r\n\x00"+plugin+"\x00"))
	g, _ := readGreeting(&packet) // the packet is valid
	g.capabilities = everywhere
	c.greet(g)
}

// mysqlLogin is a client's answer to the greeting.
type mysqlLogin struct {
	Account
	header []byte
	quick  bool // the client expects to hear that its password is in the server's cache
}

func (c *Client) readLogin(ctx context.Context) (l mysqlLogin, err error) {
	packet, err := readPacket(c)
	if err == nil && len(packet) == loginHeader {
		if err = c.startTLS(ctx); err == nil {
			packet, err = readPacket(c)
		}
	}
	if err != nil {
		return l, err
	}
	user, rest, _ := strings.Cut(string(packet[min(loginHeader, len(packet)):]), "\x00")
	if rest == "" || len(rest) <= int(rest[0]) {
		return l, errors.New("the login is incomplete")
	}
	proof := int(rest[0])
	if l.header, l.User, rest = packet[:loginHeader], user, rest[1+proof:]; packet[packetHeader]&withDatabase != 0 {
		l.Database, rest, _ = strings.Cut(rest, "\x00")
	}
	l.quick = proof == sha256.Size && strings.HasPrefix(rest, sha2Plugin)
	return l, nil
}

// pass logs in as mqlab's own user, who has no password, and gives the client the server's answer.
func (l mysqlLogin) pass(c *Client, server net.Conn) error {
	const switchPlugin = 0xfe
	body := append(bytes.Clone(l.header[packetHeader:]), admin+"\x00\x00"+l.Database+"\x00mysql_native_password\x00"...)
	agreed := binary.LittleEndian.Uint32(body) & (c.greeted.capabilities | 1) // MariaDB has given the first bit another meaning
	binary.LittleEndian.PutUint32(body, agreed&^(withTLS|withAttributes)|withDatabase|withPlugin)
	_ = writePacket(server, 1, body) // each read notices a server that has gone
	answer, err := readPacket(server)
	if err == nil && answer[packetHeader] == switchPlugin {
		_ = writePacket(server, answer[3]+1, nil)
		answer, err = readPacket(server)
	}
	if err != nil {
		return err
	}
	number := l.header[3] + 1
	if l.quick {
		err, number = writePacket(c, number, []byte{1, 3}), number+1
	}
	return cmp.Or(err, writePacket(c, number, answer[packetHeader:]))
}

func (m *mysql) dialGreeted(ctx context.Context) (net.Conn, *mysqlGreeting, error) {
	server, err := m.dial(ctx)
	if err != nil {
		return nil, nil, err
	}
	g, err := readGreeting(server)
	if err != nil {
		return nil, nil, errors.Join(err, server.Close())
	}
	return server, g, nil
}

func (m *mysql) converse(ctx context.Context, c *Client) error {
	if err := m.enter(ctx, c, Account{}); err != nil {
		return err
	}
	process := m.process.Load()
	server, g, err := m.dialGreeted(ctx)
	if err != nil { // the first login may be starting the server again; see inheritOptions
		m.preparing.Lock()
		server, g, err = m.dialGreeted(ctx)
		m.preparing.Unlock()
	}
	if err != nil {
		return err
	}
	defer server.Close() //nolint:errcheck // join has ended the connection
	if c.greeted == nil {
		c.greet(g)
	} else if c.greeted.version != g.version {
		return c.setBack()
	}
	l, err := c.readLogin(ctx)
	if err != nil {
		return err
	}
	_, prepared := m.prepared.Load(l.Account)
	if err := m.enter(ctx, c, l.Account); err != nil {
		return err
	}
	if !prepared || m.process.Load() != process { // only a new session has the original's settings
		_ = server.Close()
		if server, g, err = m.dialGreeted(ctx); err != nil {
			return err
		}
		defer server.Close() //nolint:errcheck // as above
	}
	m.sessions.add(c.greeted.session, g.session) // the client and the server may know different IDs
	if err := l.pass(c, server); err != nil {
		return err
	}
	return join(ctx, c, server, func(to io.Writer, _ io.Reader) error { return m.requests(ctx, c, l.User, to) }, unchanged)
}

// requests copies each further database before the first command that names it.
func (m *mysql) requests(ctx context.Context, c *Client, user string, server io.Writer) error {
	const selectDatabase = "\x00\x02" // the sequence number and the command
	for {
		packet, err := readPacket(c)
		if err != nil {
			return err
		}
		named := namedIn(packet[packetHeader:], *m.uncopied.Load())
		if name, selects := bytes.CutPrefix(packet[3:], []byte(selectDatabase)); selects {
			named = []string{string(name)}
		}
		for _, database := range named {
			if err := m.enter(ctx, c, Account{User: user, Database: database}); err != nil {
				return err
			}
		}
		if _, err := server.Write(packet); err != nil {
			return err
		}
	}
}
