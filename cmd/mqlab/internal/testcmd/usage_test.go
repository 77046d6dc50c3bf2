package testcmd

import (
	"regexp"
	"testing"

	"github.com/spf13/pflag"
)

func TestHelpListsEachFlagOnce(t *testing.T) {
	c := new(Tester).testCommand()
	usage := c.UsageString()
	c.Flags().VisitAll(func(flag *pflag.Flag) {
		if found := regexp.MustCompile(`(?m)^ {6}--`+flag.Name+` `).FindAllString(usage, -1); len(found) != 1 && !flag.Hidden {
			t.Errorf("the help lists --%s %d times; see flagGroups", flag.Name, len(found))
		}
	})
}
