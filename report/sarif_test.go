package report

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
)

func TestSARIFWithoutACheckout(t *testing.T) {
	service := t.TempDir()
	t.Chdir(service)
	log := &sarifLog{root: filepath.Dir(service)}
	result := log.add("skipped", "work is lost", "error", "", moment.Frame{File: "pay.py", Line: 1, Code: []string{"pay()"}})
	if want := "uri:" + filepath.Base(service) + "/pay.py"; !strings.Contains(fmt.Sprint(result), want) {
		t.Errorf("the result lacks %s: %v", want, result)
	}
	if rule := log.rules[0]; rule["fullDescription"] == nil || rule["help"] == nil {
		t.Errorf("the rule lacks a field that GitHub requires: %v", rule)
	}
}
