package sender

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/internal/digits"
	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/tracer"
)

// idKind says where an ID in a request comes from.
type idKind int

const (
	randomUUID  idKind = iota + 1
	randomBytes        // in hex, as the ID of a Sidekiq job
	processID
	// replyAddress is the name-based UUID that Celery derives from its process. Any other may be derived from the job.
	replyAddress
)

const uuidPattern = `[0-9a-f]{8}-[0-9a-f]{4}-%c[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}`

var (
	uuid4   = lazy.Regexp(fmt.Sprintf(uuidPattern, '4'))
	replyTo = lazy.Regexp(`"reply_to": ?"(` + fmt.Sprintf(uuidPattern, '3') + `)"`)
)

// uuidVersion is the position of the version in the text of a UUID.
const uuidVersion = 14

// identity is what the kernel has given to one run of a command.
type identity struct {
	mu      sync.Mutex
	drawn   []string // in hex
	process string   // that makes the requests
}

// attach adds to the handlers that the options have.
func (id *identity) attach(t *tracer.Options) {
	const shortest = 8 // bytes; fewer could be in a request by chance
	drawn, change := t.Drawn, t.Change
	t.Drawn = func(random []byte) {
		if len(random) >= shortest {
			id.with(func() { id.drawn = append(id.drawn, hex.EncodeToString(random)) })
		}
		if drawn != nil {
			drawn(random)
		}
	}
	t.Change = func(c tracer.Change) {
		id.with(func() { id.process = strconv.Itoa(c.Process) })
		change(c)
	}
}

func (id *identity) with(f func()) {
	id.mu.Lock()
	defer id.mu.Unlock()
	f()
}

// idsIn returns the IDs in a request of the run.
func (id *identity) idsIn(request string) (found values) {
	id.mu.Lock()
	defer id.mu.Unlock()
	if slices.Contains(digits.All(request, 1), id.process) {
		found = append(found, value{text: id.process, kind: processID})
	}
	for _, text := range uuid4().FindAllString(request, -1) {
		found = append(found, value{text: text, kind: randomUUID})
	}
	for _, match := range replyTo().FindAllStringSubmatch(request, -1) {
		found = append(found, value{text: match[1], kind: replyAddress})
	}
	for _, text := range id.drawn {
		if strings.Contains(request, text) {
			found = append(found, value{text: text, kind: randomBytes})
		}
	}
	return found
}

// another returns a new ID of the same kind and length.
func (v value) another() string {
	b := make([]byte, len(v.text))
	_, _ = rand.Read(b) // never fails
	switch v.kind {
	case randomBytes:
		return hex.EncodeToString(b)[:len(v.text)]
	case processID:
		for i := range b {
			b[i] = '1' + b[i]%9
		}
		return string(b)
	default:
		b[6], b[8] = b[6]&0x0f|v.text[uuidVersion]<<4, b[8]&0x3f|0x80
		return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:16])
	}
}
