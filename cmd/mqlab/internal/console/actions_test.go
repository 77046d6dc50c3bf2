package console

import (
	"fmt"
	"strings"
	"testing"
)

func TestQuotedTextIsNoCommandForTheRunner(t *testing.T) {
	t.Setenv("GITHUB_ACTIONS", "true")
	var log strings.Builder
	c := New(&log, &log)
	c.Say("its last lines:\n  ::error::a")
	_, _ = fmt.Fprint(c.Page(Reports{}), "Shop::pay ##[warning]b")
	if want := "its last lines:\n  : :error::a\nShop::pay ## [warning]b"; log.String() != want {
		t.Errorf("the log is %q, want %q", log.String(), want)
	}
}
