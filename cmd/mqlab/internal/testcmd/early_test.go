package testcmd

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
)

// Without a queue or a topic, mqlab starts the program to find one, which may take minutes.
func TestBadFlagsAreRefusedBeforeTheProgramStarts(t *testing.T) {
	t.Chdir(t.TempDir())
	refused := func(want string, flags ...string) {
		t.Helper()
		for _, command := range []string{"test", "init"} {
			err := execute(t, slices.Concat([]string{command, "--broker=simulated", "--message=m-{n}"}, flags, []string{"--", "./missing"})...)
			if exit.Code(err) != exit.Usage || !strings.Contains(err.Error(), want) {
				t.Errorf("mqlab %s %s gives: %v", command, flags, err)
			}
		}
	}
	for _, flag := range []string{
		"--budget=-3s", "--stop=all", "--allow=stuck", "--login=me", "--strict=resent", "--skip=all", "--stop-signal=99",
		"--instances=-1", "--partitions=-1", "--accept=missing", "--probe=done", "--header=X", "--env=X", "--event=",
		"--next=@missing", "--next=fixed", "--ignore=", "--server=oracle", "--mock=a:b", "--reach=db", "--retry",
		"--replace=absent", "--compose-file=compose.yml", "--create=", "--assume=crash", "--waive=",
	} {
		name, _, _ := strings.Cut(flag[2:], "=")
		refused(name, flag)
	}
	for _, seed := range []string{"./seed.sh {n}", "INSERT INTO t VALUES ({n})", `INSERT INTO t VALUES ('{"id": {n}}')`, "file: a", "http://localhost/seed"} {
		refused("a seed is FILE: SQL", "--seed", seed)
	}
	refused(`"exe" is taken for a SQLite file`, "--probe=exe: cat done.txt")
	refused("rabbitmq has no topic", "--broker=rabbitmq=simulated", "--topic=t")
	refused("an invariant needs a query", "--invariant=sent")
	refused("copy: expected a URL", "--copy=shop.db")
	refused("kafka has no tag", "--broker=kafka=simulated", "--tag=paid")
	refused("--queue cannot be combined with --topic", "--queue=q", "--topic=t")
	t.Setenv(products.EnvLogin, "me")
	refused(products.EnvLogin)
}

func TestFlagsOfAnyProductPassTheEarlyCheck(t *testing.T) {
	for _, flags := range []string{
		"--exchange e --routing-key k", "--tag paid", "--partitions 5", "--tag paid --partitions 5", "--group g",
		"--topic persistent://public/default/t", "--broker pulsar=simulated", "--ordered --probe sent",
	} {
		if err := withoutSource(t, strings.Fields(flags)...).checkEarly(); err != nil {
			t.Errorf("%s gives: %v", flags, err)
		}
	}
}

func TestWorkingSeedsPassTheEarlyCheck(t *testing.T) {
	for _, seed := range []string{
		"exec:true", "shop.db: vacuum", "create table.db: /* a */ DELETE FROM t", "file: INSERT INTO t VALUES ({n})", "redis://localhost: SET a {n}",
		"jdbc:postgresql://localhost/shop: CALL seed({n})", "${env.SEED}", "shop.db: ${env.SQL}", "${env.REDIS_URL}: SET a {n}",
	} {
		if err := withoutSource(t, "--seed", seed).checkEarly(); err != nil {
			t.Errorf("%s gives: %v", seed, err)
		}
	}
}

func TestEarlyCheckKeepsTheContentOfPipes(t *testing.T) {
	pipe := func(text string) string {
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = r.Close() })
		_, _ = w.WriteString(text) // a failure leaves the message empty
		_ = w.Close()
		return fmt.Sprint("@/dev/fd/", r.Fd())
	}
	f := withoutSource(t, "--message", pipe("paid-{n}"), "--next", pipe("refund-{n}"))
	if err := f.checkEarly(); err != nil {
		t.Fatal(err)
	}
	f.queue = "q"
	if err := f.complete(); err != nil || f.message != "paid-{n}" || f.next[0].Message != "refund-{n}" {
		t.Errorf("the messages are %q and %q: %v", f.message, f.next[0].Message, err)
	}
}

func withoutSource(t *testing.T, args ...string) *testFlags {
	t.Helper()
	f := &testFlags{command: []string{"true"}}
	if err := f.flags().Parse(append([]string{"--message=m-{n}"}, args...)); err != nil {
		t.Fatal(err)
	}
	return f
}
