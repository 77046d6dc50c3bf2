package database

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/mqlab/mqlab/internal/lazy"
)

func (m mongodb) converse(ctx context.Context, c *Client) error {
	if err := c.unwrap(ctx); err != nil {
		return err
	}
	if err := m.enter(ctx, c, Account{}); err != nil {
		return err
	}
	server, err := m.dial(ctx)
	if err != nil {
		return err
	}
	defer server.Close() //nolint:errcheck // join has ended the connection
	return join(ctx, c, server, func(to io.Writer, _ io.Reader) error { return m.requests(ctx, c, to) }, m.replies)
}

// requests creates each user and copies each database before the first command that names it.
func (m mongodb) requests(ctx context.Context, c *Client, server io.Writer) error {
	var a Account
	for {
		message, err := readMessage(c, binary.LittleEndian.Uint32)
		if err != nil {
			return err
		}
		command, _ := bodyOf(message)
		if realm, user := userIn(command); user != "" && realm != "$external" {
			a = Account{User: user, Realm: realm, Password: m.passwordOf(ctx, user)}
		}
		if a.Database, _ = command.Lookup("$db").StringValueOK(); isMongoOwn(a.Database) {
			a.Database = ""
		}
		if err := m.enter(ctx, c, a); err != nil {
			return err
		}
		if _, err := server.Write(message); err != nil {
			return err
		}
	}
}

// bodyOf returns the main document of a message and its position, or nil.
func bodyOf(message []byte) (_ bson.Raw, at int) {
	const opcodeAt, afterFlags, reply, legacyQuery, usual = 12, 20, 1, 2004, 2013
	number := func(at int) int {
		if at+4 > len(message) {
			return len(message)
		}
		return int(binary.LittleEndian.Uint32(message[at:]))
	}
	if len(message) <= afterFlags {
		return nil, 0
	}
	switch number(opcodeAt) {
	case reply:
		at = afterFlags + 16
	case legacyQuery:
		at = afterFlags + bytes.IndexByte(message[afterFlags:], 0) + 9
	case usual:
		for at = afterFlags + 1; at < len(message) && message[at-1] != 0; { // a sequence of documents
			at += number(at) + 1
		}
	}
	if at == 0 || at+number(at) > len(message) {
		return nil, 0
	}
	return message[at : at+number(at)], at
}

var scramUser = lazy.Regexp(`^[ny],[^,]*,n=([^,]+)`)

// userIn returns the user with whom a command begins a login, or "".
func userIn(command bson.Raw) (realm, user string) {
	if asked, ok := command.Lookup("saslSupportedMechs").StringValueOK(); ok {
		realm, user, _ = strings.Cut(asked, ".")
		return realm, user
	}
	realm, _ = command.Lookup("$db").StringValueOK()
	if early, ok := command.Lookup("speculativeAuthenticate").DocumentOK(); ok {
		realm, _ = early.Lookup("db").StringValueOK()
		command = early
	}
	_, payload, _ := command.Lookup("payload").BinaryOK()
	if m := scramUser().FindSubmatch(payload); m != nil {
		user = strings.NewReplacer("=2C", ",", "=3D", "=").Replace(string(m[1]))
	}
	return realm, user
}

// replies gives the member of the replica set the address that the program knows, because clients connect there next.
func (m mongodb) replies(client io.Writer, server io.Reader) error {
	for in := bufio.NewReader(server); ; {
		message, err := readMessage(in, binary.LittleEndian.Uint32)
		if err != nil {
			return err
		}
		if body, at := bodyOf(message); !body.Lookup("me").IsZero() {
			const flagsAt, hasChecksum = 16, 1
			message = slices.Concat(message[:at], withMember(body, m.Address))
			message[flagsAt] &^= hasChecksum
			binary.LittleEndian.PutUint32(message, uint32(len(message)))
		}
		if _, err := client.Write(message); err != nil {
			return err
		}
	}
}

func withMember(hello bson.Raw, address string) []byte {
	var fields bson.D
	_ = bson.Unmarshal(hello, &fields) // the server has made the document
	for i, f := range fields {
		switch f.Key {
		case "me", "primary":
			fields[i].Value = address
		case "hosts":
			fields[i].Value = bson.A{address}
		}
	}
	changed, _ := bson.Marshal(fields) // as above
	return changed
}
