package records

import (
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
)

func TestAUsualObjectionIsNoComplaint(t *testing.T) {
	r := &Records{Trials: []*Trial{{}, {}}}
	r.Current = r.Trials[0]
	r.Complained("no exchange 'audit' on channel 2")
	r.Current = r.Trials[1]
	r.Complained("unknown delivery tag 1")
	r.Complained("no exchange 'audit' on channel 9")
	if r.Trials[0].Complaint == "" || r.Current.Complaint != "unknown delivery tag 1" {
		t.Errorf("the complaints are %q and %q", r.Trials[0].Complaint, r.Current.Complaint)
	}
}

func TestASecondAckWithoutAFaultGetsARemark(t *testing.T) {
	r := &Records{Trials: []*Trial{{}}}
	r.Current = r.Trials[0]
	r.Complained("no exchange 'audit' on channel 2")
	if r.Contact.Remark != "" {
		t.Errorf("the remark is %q", r.Contact.Remark)
	}
	r.Complained("unknown delivery tag 1")
	if r.Contact.Remark == "" {
		t.Error("there is no remark")
	}
}

func TestANewInstanceHasNoBrokenConnection(t *testing.T) {
	trial := &Trial{Line: moment.Line{{Verb: moment.Send, Target: "cache"}}}
	trial.Where, trial.Kind = "before DEL", fault.FailWrite.ID
	before := trial.SilentServer()
	trial.Timeline.Restart = 2
	if after := trial.SilentServer(); before != "cache" || after != "" {
		t.Errorf("the silent server is %q before the restart, and %q after it", before, after)
	}
}
