package scenario

import (
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/mock"
)

// Reads reports whether the probe reads a file or a server, as moments name them. A server is
// recognized by its port.
func (p Probe) Reads(target string) bool {
	switch p.Kind {
	case ProbeMock:
		return strings.HasPrefix(target, mock.Prefix)
	case ProbeSQLite:
		return absolute(p.Target) == absolute(target)
	case ProbeFile, ProbeDir:
		return p.covers(absolute(target))
	}
	if _, query, _ := strings.Cut(p.Target, "?"); p.Kind.PasswordVariable() != "" {
		if options, _ := url.ParseQuery(query); options.Has("socket") { // a wrong option names no socket
			return absolute(options.Get("socket")) == absolute(target)
		}
	}
	port := serverPort().FindString(target)
	return port != "" && slices.Contains(p.ports(), port[1:])
}

func absolute(path string) string {
	path, _ = filepath.Abs(path) // without a working directory nothing runs
	return path
}

// covers reports whether a probe of files reads a path.
func (p Probe) covers(path string) bool {
	probed := absolute(p.Target)
	for ; path != filepath.Dir(path); path = filepath.Dir(path) {
		if matches, _ := filepath.Match(probed, path); matches || probed == path { // a wrong pattern is a plain name
			return true
		}
		if p.Kind == ProbeFile {
			break
		}
	}
	return false
}

// commandCovers reports whether a probe is a command with a word that, taken as a path, holds a file.
// A word that holds everything in the working directory says nothing, as in "grep ." or "SELECT *".
func commandCovers(probe, file string) bool {
	p, err := ParseProbe(probe)
	if err != nil || p.Kind != ProbeCommand {
		return false
	}
	file, everything := absolute(file), absolute("*")
	separates := func(r rune) bool { return strings.ContainsRune(" \t\n;&|<()='\"", r) }
	words, dir := strings.FieldsFunc(p.Target, separates), ""
	for i, word := range words {
		if !filepath.IsAbs(word) {
			word = filepath.Join(dir, word)
		}
		if i > 0 && words[i-1] == "cd" { // reads nothing
			dir = word
		} else if folder := (Probe{Kind: ProbeDir, Target: word}); folder.covers(file) && !folder.covers(everything) {
			return true
		}
	}
	return false
}

var (
	// serverPort matches the end of an address, and of the path of PostgreSQL's socket.
	serverPort = lazy.Regexp(`[:.]\d+$`)
	// urlHosts matches a URL's scheme and its list of hosts.
	urlHosts   = lazy.Regexp(`^([\w+]+)://(?:[^/?]*@)?([^/?#]*)`)
	portOption = lazy.Regexp(`[?&]port=(\d+)`)
)

// ports returns the ports of the probe's servers. Any number in a command may be a port.
func (p Probe) ports() (ports []string) {
	m := urlHosts().FindStringSubmatch(p.Target)
	if m == nil || p.Kind == ProbeCommand {
		return strings.FieldsFunc(p.Target, func(r rune) bool { return r < '0' || r > '9' })
	}
	usual := map[ProbeKind]string{
		ProbeHTTP: "80", ProbePostgres: "5432", ProbeMySQL: "3306", ProbeRedis: "6379", ProbeMongo: "27017",
	}[p.Kind]
	if option := portOption().FindStringSubmatch(p.Target); option != nil {
		usual = option[1]
	} else if m[1] == "https" {
		usual = "443"
	}
	for host := range strings.SplitSeq(m[2], ",") {
		if port := serverPort().FindString(host); strings.HasPrefix(port, ":") {
			ports = append(ports, port[1:])
		} else {
			ports = append(ports, usual)
		}
	}
	return ports
}
