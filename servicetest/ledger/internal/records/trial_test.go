package records

import "testing"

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
