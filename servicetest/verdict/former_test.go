package verdict

import "testing"

func TestAcceptKnowsAFormerName(t *testing.T) {
	h := loadHistory(t, "accepted")
	f := &h.Trials[1].Fault
	f.Name, f.Formerly = "before update orders", f.Name
	if got := Findings(h)[1]; got.Tolerated != "--accept" || got.Fault != f.Name {
		t.Errorf("with the former name: %+v", got)
	}
	f.Formerly = ""
	if got := Findings(h)[1]; got.Tolerated != "" {
		t.Errorf("without the former name: %+v", got)
	}
}
