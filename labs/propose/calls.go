package propose

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/mock"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/labs"
)

// publishes proposes the probe sent.
func (s *search) publishes() {
	var destinations []string
	c := candidate{Proposal: Proposal{Flags: []string{"--probe", string(labs.ProbeSent)}}, event: true}
	c.counts = map[string]int{}
	for _, l := range s.Leads {
		if l.Verb != moment.Publish {
			continue
		}
		for _, n := range s.matcher.Find(l.Data) {
			c.counts[n] = 1 // the judge counts each destination by itself
			destinations = append(destinations, moment.General(l.Target))
		}
	}
	if destinations != nil {
		slices.Sort(destinations)
		c.About = "the program's publishes to " + strings.Join(slices.Compact(destinations), ", ")
		s.add(c)
	}
}

var hostHeader = lazy.Regexp(`(?im)^host:[ \t]*(\S+)`)

// calls proposes a mock for an HTTP service, with a probe for each kind of request.
func (s *search) calls(target string, leads []Lead) {
	var lines []string
	requests, host, line, mentions := map[string][]string{}, "", "", false
	for _, l := range leads {
		if r, begins := moment.RequestOf(l.Data); begins {
			line, _, _ = strings.Cut(moment.General(r.Line), "#")
			if m := hostHeader().FindSubmatch(l.Data); m != nil {
				host = string(m[1])
			}
			if requests[line] == nil {
				lines = append(lines, line)
			}
			requests[line] = append(requests[line], "")
		}
		if line != "" {
			requests[line][len(requests[line])-1] += string(l.Data)
		}
		host, mentions = cmp.Or(host, serverName(l.Data, target)), mentions || s.matcher.Find(l.Data) != nil
	}
	if _, err := mock.Parse(host); err != nil {
		if mentions {
			s.cannot(target, "mqlab does not know the server's protocol; write a probe of the form 'exec: COMMAND'")
		}
		return
	}
	s.mocks(host, lines, requests)
}

// mocks adds the candidates for a host. requests has the texts of the requests for each line.
func (s *search) mocks(host string, lines []string, requests map[string][]string) {
	flags := func(probe string) []string { return []string{"--mock", host, "--probe", probe} }
	if lines == nil {
		about := "the encrypted requests to " + host + ", which a mock would answer"
		s.add(candidate{
			Proposal: Proposal{Flags: flags(string(labs.ProbeMock)), About: about}, event: true,
			doubt: "mqlab has not seen whether the requests name the messages",
		})
	}
	lines = slices.DeleteFunc(lines, func(line string) bool {
		reads := strings.HasPrefix(line, "GET ") || strings.HasPrefix(line, "HEAD ")
		return reads || len(s.matcher.Count(requests[line])) == 0
	})
	for _, line := range lines {
		probe := string(labs.ProbeMock)
		if len(lines) > 1 {
			probe += ": " + line
		}
		about := "the requests " + line + " to " + host + ", which a mock would answer"
		s.add(candidate{
			Proposal: Proposal{Flags: flags(probe), About: about}, name: line, event: true,
			counts: s.matcher.Count(requests[line]),
		})
	}
}

// nameExtension matches TLS's extension for the server's name, and the bytes that follow.
var nameExtension = lazy.Regexp(`(?s)\x00\x00\x00.\x00.\x00\x00(.)([\w.-]+)`)

// serverName returns the host in the first message of TLS, with the target's port unless it is 443, or "".
func serverName(data []byte, target string) string {
	const handshake = "\x16\x03"
	if !strings.HasPrefix(string(data), handshake) {
		return ""
	}
	for _, m := range nameExtension().FindAllSubmatch(data, -1) {
		if int(m[1][0]) == len(m[2]) {
			return strings.TrimSuffix(string(m[2])+target[max(0, strings.LastIndexByte(target, ':')):], ":443")
		}
	}
	return ""
}
