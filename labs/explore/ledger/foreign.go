package ledger

import (
	"cmp"
	"crypto/sha256"
	"fmt"

	"github.com/mqlab/mqlab/gate/wire"
)

// WouldVanish explains why the program must not get a foreign message. store is Config.TemporaryStore.
func WouldVanish(store string) string {
	return "with " + store + " their work would vanish when the test ends, so give the test a broker of its own"
}

// Foreign reports whether a message comes neither from a test nor from the program.
func (r *Records) Foreign(body []byte, labels string) bool {
	leftover := r.config.Leftover
	if leftover == nil || r.mentioned(body, labels) != nil || r.publications.sent[sha256.Sum256(body)] {
		return false
	}
	return !leftover(body) && !leftover([]byte(labels))
}

// screen kills an instance that is about to consume a foreign message whose work would vanish.
func (in *deliveries) screen(d *wire.Delivery, to *Instance) {
	r := in.records
	tested := r.config.Source.Is(d.From)
	if to == nil || !tested && !in.consumes[d.From] || !r.Foreign(wire.Unzipped(d.Body), d.ID+" "+d.Labels) {
		return
	}
	r.Contact.Traffic = r.Contact.Traffic || tested && len(r.Trials) > 1
	if store := r.config.TemporaryStore; store != "" {
		to.kill()
		r.Contact.Refused = cmp.Or(r.Contact.Refused, fmt.Errorf("%s delivers messages that no test has sent; %s",
			cmp.Or(d.From, r.config.Source.Name), WouldVanish(store)))
	}
}
