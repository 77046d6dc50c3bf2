package tap

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/brokers/wire/remoting"
	"github.com/mqlab/mqlab/observe/wire"
)

// aliasMark separates a client's own ID from the part that the tap adds. The mark sorts before all
// characters of an ID.
const aliasMark = " mqlab-"

// client is a client ID of an instance.
type client struct {
	instance *wire.Entrance
	id       string
}

// alias is the ID under which the broker knows a client.
type alias struct {
	by wire.Caller
	id string
}

// aliasOf returns the ID for the broker. A client with a fixed instance name makes its ID unique
// with its host's address, which two instances on this machine share.
func (p *program) aliasOf(ctx context.Context, id string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	by := wire.CallerOf(ctx)
	own := client{by.Instance(), id}
	if a, known := p.aliases[own]; known {
		return a.id
	}
	a := alias{by, id}
	for other, taken := range p.aliases {
		if other.id == id && !taken.by.Ended() {
			a.id = fmt.Sprintf("%s%s%04d", id, aliasMark, len(p.aliases))
		}
	}
	p.aliases[own] = a
	return a.id
}

// rename puts the alias of a client into a request.
func (t *tap) rename(ctx context.Context, f *remoting.Frame) (err error) {
	var body struct{ ClientID string } // also matches the clientId of a lock
	_ = json.Unmarshal(f.Body, &body)  // Unregister has no body
	id := cmp.Or(f.Fields["clientID"], body.ClientID)
	to := t.aliasOf(ctx, id)
	if id == "" || to == id {
		return nil
	}
	if f.Fields["clientID"] != "" {
		f.Fields["clientID"] = to
	}
	f.Body = bytes.ReplaceAll(f.Body, []byte(strconv.Quote(id)), []byte(strconv.Quote(to)))
	f.Raw, err = f.Append(nil)
	return err
}

// restore gives a client its own ID back in the list of members. The clients sort that list to share
// the queues, so a namesake that sorts before the alias must also sort before the own ID.
func (t *tap) restore(ctx context.Context, f *remoting.Frame) (err error) {
	var list struct {
		IDs []string `json:"consumerIdList"`
	}
	if json.Unmarshal(f.Body, &list) != nil {
		return nil // the client reports an unreadable list
	}
	t.mu.Lock()
	for i, listed := range list.IDs {
		id, _, _ := strings.Cut(listed, aliasMark)
		switch own := t.aliases[client{wire.CallerOf(ctx).Instance(), id}].id; {
		case listed == own:
			list.IDs[i] = id
		case listed < own && id != "":
			last := len(id) - 1
			list.IDs[i] = id[:last] + string(rune(id[last]-1)) + "~" + listed
		}
	}
	t.mu.Unlock()
	if f.Body, err = json.Marshal(list); err == nil {
		f.Raw, err = f.Append(nil)
	}
	return err
}
