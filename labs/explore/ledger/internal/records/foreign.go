package records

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
	if leftover == nil {
		return false
	}
	numbers := Recorder{Records: r}.Mentioned(body, labels)
	if numbers != nil || r.ownBodies[sha256.Sum256(body)] {
		return false
	}
	return !leftover(body) && !leftover([]byte(labels))
}

// Screen kills an instance that is about to consume a foreign message whose work would vanish.
func (r Recorder) Screen(d *wire.Delivery) {
	tested := r.config.Source.Is(d.From)
	if !tested && !r.consumes[d.From] {
		return
	}
	if r.By == nil || !r.Foreign(wire.Unzipped(d.Body), d.ID+" "+d.Labels) {
		return
	}
	if tested && len(r.Trials) > 1 {
		r.Contact.Traffic = true
	}
	if store := r.config.TemporaryStore; store != "" {
		r.By.kill()
		r.Contact.Refused = cmp.Or(r.Contact.Refused, fmt.Errorf("%s delivers messages that no test has sent; %s",
			cmp.Or(d.From, r.config.Source.Name), WouldVanish(store)))
	}
}

// Forbid ends the test, because the program is about to damage older data.
func (r *Records) Forbid(why error) {
	r.killAll()
	r.Contact.Forbidden = cmp.Or(r.Contact.Forbidden, why)
	r.Contact.Refused = cmp.Or(r.Contact.Refused, why)
}

// Avert kills all instances, because one of them is about to destroy data while its clock is ahead.
func (r *Records) Avert(change string, by *Instance) {
	r.Clocks.Averted = cmp.Or(r.Clocks.Averted, r.config.Hide(change))
	r.killAll()
	r.Contact.Subscribed = false
	r.Touch()
	r.Note(by, "ended", "reason", "restarted on the real clock before "+r.Clocks.Averted)
}
