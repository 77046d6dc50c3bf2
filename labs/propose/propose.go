// Package propose finds probes for a program, from the places to which the numbers of its messages went.
// A proposal may be wrong, so only the user may choose a probe.
package propose

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/dotenv"
	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/store/connect"
	"github.com/mqlab/mqlab/labs/probe"
)

// Lead is a write, a request or a publish of the program.
type Lead struct {
	Verb   string // as in a moment
	Target string // a file, a server, or the destination of a publish
	Text   string // the readable beginning of Data
	Data   []byte // the beginning of the written bytes
}

// Evidence is what a baseline run has shown.
type Evidence struct {
	Leads   []Lead   // in their order, from the program's start; they include its logins
	Numbers []string // of the messages; each was handled once
	Env     []string // the program's variables, each NAME=VALUE
	// Scenario has the templates of the messages and the seed. Scenario may be nil.
	Scenario *labs.Scenario
}

// Proposal is a probe that shows the messages. A proposal without flags says why a place cannot be read.
type Proposal struct {
	Flags []string // such as --probe and its value
	About string   // says where the probe looks, and how often the messages are there
	// Login is the variable that the probe needs, as NAME=PASSWORD, or "". Never print or save Login.
	Login string `json:"-"`
}

const (
	patience   = 30 * time.Second // for the search in a single database
	mostPlaces = 200              // tables, keys or files of a single store
)

// candidate is a proposal with the facts for its rank.
type candidate struct {
	Proposal
	name   string         // of the table, key or file
	counts map[string]int // nil if the messages cannot be counted
	doubt  string         // why the probe may show unfinished work
	event  bool           // the place is a publish or a call, and no store
}

// search collects the candidates.
type search struct {
	Evidence
	matcher  *probe.Matcher
	found    []candidate
	problems []Proposal
}

// Probes returns the proposals, the likeliest first. Probes only reads.
func Probes(ctx context.Context, e Evidence) (proposals []Proposal) {
	if len(e.Numbers) == 0 {
		return nil
	}
	e.Scenario, e.Env = cmp.Or(e.Scenario, &labs.Scenario{}), slices.Concat(dotenv.Read(), os.Environ(), e.Env)
	s := &search{Evidence: e, matcher: probe.NewMatcher(e.Scenario)}
	for _, n := range e.Numbers {
		s.matcher.Add(n)
	}
	var targets []string
	servers := map[string][]Lead{}
	for _, l := range e.Leads {
		if l.Verb == moment.Send {
			if servers[l.Target] == nil {
				targets = append(targets, l.Target)
			}
			servers[l.Target] = append(servers[l.Target], l)
		}
	}
	s.files(ctx)
	for _, target := range targets {
		s.server(ctx, target, servers[target])
	}
	s.publishes()
	slices.SortStableFunc(s.found, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(s.rank(a), s.rank(b)), cmp.Compare(s.lastMention(b), s.lastMention(a)))
	})
	for _, c := range s.found {
		proposals = append(proposals, c.Proposal)
	}
	return append(proposals, s.problems...)
}

// read runs a probe with a password, which may be empty.
func read(ctx context.Context, text, password string) ([]string, error) {
	p, err := labs.ParseProbe(text)
	if err != nil {
		return nil, err
	}
	p.Password = password
	return probe.Read(ctx, p)
}

// try reads a probe, and keeps the candidate if the probe shows a message.
func (s *search) try(ctx context.Context, at store, query string, c candidate) error {
	text := at.address + ": " + query
	rows, err := read(ctx, text, at.password)
	if c.counts = s.matcher.Count(rows); len(c.counts) == 0 {
		return err
	}
	c.Flags = []string{"--probe", text}
	if known := []string{"", connect.NoPassword, os.Getenv(at.kind.PasswordVariable())}; !slices.Contains(known, at.password) {
		c.Login = at.kind.PasswordVariable() + "=" + at.password
	}
	s.add(c)
	return nil
}

// add completes a candidate's description, and keeps the candidate unless it is known.
func (s *search) add(c candidate) {
	if slices.ContainsFunc(s.found, func(o candidate) bool { return slices.Equal(o.Flags, c.Flags) }) {
		return
	}
	if c.counts != nil {
		c.About += ": " + s.howOften(c.counts)
	}
	if c.doubt == "" && bookkeeping().MatchString(c.name) {
		c.doubt = "the name suggests a marker, an outbox or a log"
	}
	if c.doubt != "" {
		c.About += "; " + c.doubt
	}
	if name, _, needed := strings.Cut(c.Login, "="); needed {
		c.About += "; export the program's password as " + name
	}
	s.found = append(s.found, c)
}

// cannot notes why a place was not searched.
func (s *search) cannot(place string, why any) {
	text := strings.Join(strings.Fields(fmt.Sprint(why)), " ")
	s.problems = append(s.problems, Proposal{About: fmt.Sprintf("mqlab cannot search %s: %s", place, text)})
}

// bounds returns the lowest and the highest count of the messages that a probe shows.
func bounds(counts map[string]int) (least, most int) {
	for _, n := range counts {
		least, most = min(cmp.Or(least, n), n), max(most, n)
	}
	return least, most
}

func (s *search) howOften(counts map[string]int) string {
	which := fmt.Sprintf("each of the %d messages", len(s.Numbers))
	if len(counts) < len(s.Numbers) {
		which = fmt.Sprintf("only %d of the %d messages, each", len(counts), len(s.Numbers))
	}
	switch least, most := bounds(counts); {
	case most == 1:
		return which + " once"
	case least == most:
		return fmt.Sprintf("%s %d times", which, most)
	default:
		return fmt.Sprintf("%s %d to %d times", which, least, most)
	}
}

// bookkeeping matches the names of places that seldom hold the finished work.
var bookkeeping = lazy.Regexp(`(?i)seen|dedup|idempot|processed|handled|inbox|outbox|marker|claim|` +
	`audit|attempt|history|journal|(^|[^a-z])(logs?|locks?|leases?|te?mp|cache)([^a-z]|$)`)

// rank is low for a likely probe. A probe that does not show each message once fails the baseline run.
func (s *search) rank(c candidate) int {
	_, most := bounds(c.counts)
	rank := 0
	for _, flaw := range []bool{c.counts != nil && (most > 1 || len(c.counts) < len(s.Numbers)), c.doubt != "", c.event} {
		if rank *= 2; flaw {
			rank++
		}
	}
	return rank
}

// lastMention returns the position of the last lead that names a candidate's place. A marker
// mostly precedes the work.
func (s *search) lastMention(c candidate) int {
	name, _, _ := strings.Cut(c.name, "*")
	for i, l := range slices.Backward(s.Leads) {
		if strings.HasPrefix(l.Target, name) || l.Verb == moment.Send && strings.Contains(string(l.Data), name) {
			return i
		}
	}
	return -1
}
