package testcmd

import (
	"cmp"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/scenario"
)

// requestFlags describe a tested service and the servers around it.
type requestFlags struct {
	request, setup         string
	retry                  bool
	events, servers, mocks []string
	reach, keyNames        []string
	outage, wait           time.Duration
	realTime, disposable   bool
	sandbox, noQuickStart  bool
	copies                 []string
}

func (r *requestFlags) bindRequests(s *pflag.FlagSet) {
	s.StringVar(&r.request, "request", "",
		"call the program once for each message: 'POST http://localhost:8080/pay' with --message as the body, "+
			"or a `COMMAND` whose exit code 0 means success; {n} is replaced by a unique number")
	s.BoolVar(&r.retry, "retry", false, "the caller repeats a failed or unanswered --request until it succeeds")
	s.StringArrayVar(&r.events, "event", nil,
		"`PROBE` that lists the program's events, if they do not go to the broker; an event may repeat")
	s.DurationVar(&r.outage, "outage", 0, "how long the destination of the events stays away, and the limit for a lasting failure if time cannot skip (default 15s)")
	s.StringArrayVar(&r.mocks, "mock", nil, "stand in for the HTTP service or mail server `HOST[:PORT][=FILE]`, with or without TLS; "+
		"HTTP gets a 200 with {} or FILE, or the answers of WireMock's mappings in a file or folder; mail needs port 25, 465, 587 or 2525, or smtp://HOST:PORT; "+
		"--probe mock lists the requests and mails that were carried out")
	s.StringArrayVar(&r.keyNames, "idempotency-key", nil,
		"`NAME` of the header, parameter or JSON field by which an HTTP service recognizes a repeated request")
	s.StringArrayVar(&r.servers, "server", nil, "run a `SERVER` during the test: redis, postgres, mysql, mongodb, nats, sqs, or "+
		"'PORT: COMMAND'; {port} in COMMAND is replaced by a free port, to which mqlab leads the connections to PORT; "+
		"a database takes settings, as in 'postgres wal_level=logical'")
	s.StringArrayVar(&r.reach, "reach", nil,
		"let the program use, and change, the real server at `HOST:PORT` or a Unix socket; mqlab refuses all servers that no flag names")
	s.BoolVar(&r.sandbox, "sandbox", true, "has no effect, because every test runs in the sandbox")
	s.Lookup("sandbox").Hidden = true
	s.StringArrayVar(&r.copies, "copy", nil, "copy the database or schema registry at `URL` into the sandbox, with the login in that URL (default: the program's own, if it is on this machine)")
	s.DurationVar(&r.wait, "wait", 0, "how long the program gets to settle (default: 10m of skipped time; for a missing job 24h, or 2m of real time)")
	s.BoolVar(&r.realTime, "real-time", false, "never skip time")
	s.BoolVar(&r.noQuickStart, "no-quick-start", false,
		"fork no start from an earlier one, give the JVM no quick-start flags, and keep no compiled code between starts")
	s.BoolVar(&r.disposable, "disposable", false,
		"the servers of --reach exist only for the test, so do not protect their older data; also use an empty Kafka at the URL of --broker")
	s.StringVar(&r.setup, "setup", "", "run `COMMAND` once, when the servers are up and before the program starts")
}

// onlyRequests reports whether the program reads no queue or topic.
func (f *testFlags) onlyRequests() bool { return f.request != "" && f.queue+f.topic == "" }

// jobs reports whether the program is the worker of a queue that has no proxy.
func (f *testFlags) jobs() bool {
	return f.send != "" && f.queue+f.topic+f.request == "" && len(f.servers)+len(f.reach) > 0
}

// validateRequest checks the flags that go with --request.
func (f *testFlags) validateRequest() error {
	switch {
	case slices.Contains(f.events, ""):
		return exit.Usagef("--event is empty")
	case f.request == "":
		return nil
	}
	for i, header := range f.headers { // as for curl
		f.headers[i] = httpHeader.ReplaceAllString(header, "$1=")
	}
	return nil
}

var httpHeader = regexp.MustCompile(`^([\w-]+):\s*`)

// chooseOutlet sets f.driver for a program that reads no queue or topic. Without a sign that the
// program publishes, the test has no broker.
func (f *testFlags) chooseOutlet() {
	f.driver = brokers.None{}
	usesAddress := strings.Contains(strings.Join(slices.Concat(f.env, f.command), " "), "${broker.")
	if f.create != nil || usesAddress || slices.Contains(f.probes, string(scenario.ProbeSent)) {
		f.driver = products.All()[0].Driver
	}
	for _, p := range products.All() {
		if f.names(p.Driver) {
			f.driver = p.Driver
		}
	}
}

var requestURL = regexp.MustCompile(`https?://[^\s'"]+`)

// defaultName returns the name of a test that no file has named: its queue, its topic, or the last
// fixed word in the path of its request.
func (f *testFlags) defaultName() string {
	if f.jobs() {
		return "jobs"
	}
	if !f.onlyRequests() {
		return scenario.Kebab(f.queue + f.topic)
	}
	address := strings.ReplaceAll(requestURL.FindString(f.request), scenario.UUIDPlaceholder, scenario.Placeholder)
	fixed, _, varies := strings.Cut(address, scenario.Placeholder)
	if varies && !strings.Contains(fixed, "?") {
		fixed = fixed[:strings.LastIndexByte(fixed, '/')]
	}
	word := ""
	if u, err := url.Parse(fixed); err == nil {
		word = strings.Trim(path.Base(u.Path), "./")
	}
	return scenario.Kebab(cmp.Or(word, "requests"))
}
