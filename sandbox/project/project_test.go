package project

import (
	"reflect"
	"strings"
	"testing"

	"github.com/moby/sys/capability"

	"github.com/mqlab/mqlab/observe/confine"
)

func TestTheProgramGetsOnlyTheCapabilitiesOfItsComposeFile(t *testing.T) {
	asked := []capability.Cap{capability.CAP_CHOWN, capability.CAP_NET_RAW, capability.CAP_SYS_ADMIN, capability.CAP_SYS_PTRACE}
	for _, c := range []struct{ added, dropped, kept string }{
		{"", "", "chown net_raw"},
		{"", "NET_RAW", "chown"},
		{"", "all", ""},
		{"cap_chown", "ALL", "chown"},
		{"SYS_PTRACE", "", "chown net_raw sys_ptrace"},
		{"ALL", "CAP_SYS_ADMIN", "chown net_raw sys_ptrace"},
	} {
		mask := Container{Added: strings.Fields(c.added), Dropped: strings.Fields(c.dropped)}.dropped()
		var kept []string
		for _, one := range asked {
			if mask&(1<<one) == 0 {
				kept = append(kept, one.String())
			}
		}
		if got := strings.Join(kept, " "); got != c.kept {
			t.Errorf("cap_add %q and cap_drop %q keep %q, want %q", c.added, c.dropped, got, c.kept)
		}
	}
}

func TestAccountOfAProcess(t *testing.T) {
	got := accountIn("Name:\tmqlab\nUid:\t1000\t1000\t1000\t1000\nGid:\t50\t50\t50\t50\nGroups:\t27 50 \n")
	if want := (&confine.Account{UID: 1000, GID: 50, Groups: []uint32{27, 50}}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestLoginsOfTheUsualImages(t *testing.T) {
	for settings, want := range map[string][]Login{
		"POSTGRES_PASSWORD=a":                                       {{"", "a"}},
		"POSTGRES_PASSWORD=a POSTGRES_USER=shop":                    {{"shop", "a"}},
		"MYSQL_PASSWORD=a MYSQL_ROOT_PASSWORD=b MYSQL_USER=shop":    {{"shop", "a"}, {"root", "b"}},
		"MONGO_INITDB_ROOT_PASSWORD=a MONGO_INITDB_ROOT_USERNAME=u": {{"u", "a"}},
		"redis-server --requirepass a":                              {{"", "a"}},
		"redis-server --requirepass":                                nil,
		"POSTGRES_PASSWORD= PASSWORD_POLICY=strict":                 nil,
	} {
		words := strings.Fields(settings)
		if got := (Service{Variables: words, Command: words}).Logins(); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %v, want %v", settings, got, want)
		}
	}
}

func TestOnlyAHostOnTheOwnNetworksIsKnown(t *testing.T) {
	var in Inside
	if !in.Knows(t.Context(), "127.0.0.1") || in.Knows(t.Context(), "203.0.113.7") {
		t.Error("want to know the loopback address, and no public one")
	}
}
