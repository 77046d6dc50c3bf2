package consumertest

import (
	"cmp"
	"crypto/rand"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

const (
	// mostEntries bounds the log of a trial. Changes may fill only half of the log.
	mostEntries = 20_000
	// mostOutput is how many bytes are kept of the end of a program's output.
	mostOutput = 256 << 10
)

// entry is a log line that has not been written yet.
type entry struct {
	Step  string
	Time  time.Time
	Pairs []labs.Pair
}

// newEntry takes keys and values in turn. about may be nil.
func newEntry(step string, about *message, status string, pairs ...string) entry {
	e := entry{Step: step, Time: time.Now()}
	if about != nil {
		pairs = append([]string{"messageId", about.Envelope.MessageID, "aggregateId", about.Envelope.AggregateID}, pairs...)
	}
	for pair := range slices.Chunk(append(pairs, "status", status), 2) {
		if pair[1] != "" {
			e.Pairs = append(e.Pairs, labs.Pair{Key: pair[0], Value: pair[1]})
		}
	}
	return e
}

// step returns the name of the running instance in a trial's logs.
func (t *trial) step() string {
	if t.restarted {
		return "consumer-run2"
	}
	return "consumer-run1"
}

// note logs an action of the program. The caller holds the session's lock.
func (t *trial) note(about *message, status string, pairs ...string) {
	limit := mostEntries
	if status == "changed" {
		limit /= 2
	}
	if len(t.log) < limit {
		t.log = append(t.log, newEntry(t.step(), about, status, pairs...))
	}
}

// tail keeps the end of a program's output.
type tail []byte

func (t *tail) Write(b []byte) (int, error) {
	*t = append(*t, b...)
	*t = (*t)[max(0, len(*t)-mostOutput):]
	return len(b), nil
}

// lines returns the last n lines, each cut to a readable length.
func (t *tail) lines(n int) string {
	const longest = 300
	all := strings.Split(strings.TrimSpace(string(*t)), "\n")
	all = all[max(0, len(all)-n):]
	for i, line := range all {
		all[i] = strings.ToValidUTF8(line[:min(len(line), longest)], "")
	}
	return strings.Join(all, "\n")
}

// Write takes the program's output.
func (s *session) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.current
	if t.output[t.step()] == nil {
		t.output[t.step()] = &tail{}
	}
	s.program.output.Write(b) //nolint:errcheck // never fails
	return t.output[t.step()].Write(b)
}

// lastWords returns the last lines of the latest instance. The caller holds the lock.
func (s *session) lastWords(n int) string {
	if s.program == nil {
		return ""
	}
	return s.program.output.lines(n)
}

// record writes a trial's run folder. The caller seals the folder.
func (t *Test) record(d draft, lab *labs.Lab, watch func(evidence.Moment)) (*evidence.Folder, error) {
	folder, err := evidence.New(t.Runs, lab, strings.ToLower(rand.Text()[:10]), d.Began, watch)
	if err != nil {
		return nil, err
	}
	r := &folder.Record
	d.Finding.Lab = lab.File.Path
	r.Broker, r.Version, r.Client, r.Finding = t.Broker.Origin(), t.Version, t.Client, &d.Finding
	r.Ended, r.Complete = d.Ended.UTC(), true
	logs := map[string][]string{}
	for _, e := range d.Log {
		role := cmp.Or(map[string]string{"producer": "producer", "look": "inspect"}[e.Step], labs.RoleConsumer)
		common := []labs.Pair{{Key: "timestamp", Value: e.Time.UTC().Format("2006-01-02T15:04:05.000000000Z")},
			{Key: "level", Value: "INFO"}, {Key: "service", Value: "order-service"}, {Key: "product", Value: lab.Product}, {Key: "lab", Value: lab.Name}}
		text := labs.Line{Prefix: role, Pairs: append(common, e.Pairs...)}.String()
		logs[e.Step] = append(logs[e.Step], text)
		folder.LineAt(evidence.ReadLine(e.Step, e.Step+labs.OutSuffix, len(logs[e.Step]), text), e.Time)
	}
	for step, lines := range logs {
		err = errors.Join(err, folder.WriteFile(step+labs.OutSuffix, []byte(strings.Join(lines, "\n")+"\n")))
	}
	for step, output := range d.Output {
		err = errors.Join(err, folder.WriteFile(step+evidence.ErrSuffix, *output))
	}
	return folder, errors.Join(err, folder.Write())
}

// rows returns the last look's result as log entries.
func rows(t *trial) (all []entry) {
	if t.finding.Messages == nil {
		return nil
	}
	for _, m := range t.finding.Messages {
		for range m.Times {
			all = append(all, newEntry("look", nil, "row", "messageId", m.ID, "aggregateId", m.ID))
		}
	}
	return append(all, newEntry("look", nil, "snapshot", "business_rows", strconv.Itoa(len(all))))
}
