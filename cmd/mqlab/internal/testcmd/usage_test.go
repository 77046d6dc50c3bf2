package testcmd

import (
	"regexp"
	"testing"

	"github.com/spf13/pflag"
)

func TestFullHelpListsEachFlagOnce(t *testing.T) {
	c := new(Tester).testCommand()
	showFlags(c, allFlags(), "")
	usage := c.UsageString()
	c.Flags().VisitAll(func(flag *pflag.Flag) {
		if found := regexp.MustCompile(`(?m)^ {6}--`+flag.Name+` `).FindAllString(usage, -1); len(found) != 1 && !flag.Hidden {
			t.Errorf("the help lists --%s %d times; see allFlags", flag.Name, len(found))
		}
	})
}
