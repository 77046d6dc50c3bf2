package verdict

import (
	"slices"

	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/servicetest/history"
)

// whyRedeliveryFailed is whyAcked for a message that has come again.
func (v *view) whyRedeliveryFailed(m *history.Message) *diagnosis {
	got := v.run().Compare(m.Number)
	again, missing := got.Redelivery(), got.Missing()
	if missing == nil && slices.ContainsFunc(again, surelyWrote) {
		return v.whyWrittenInVain(m, got).plain()
	}
	if again != nil && missing != nil && storedBeforeFault(got) {
		return skippedStep.quoting(got.Name(missing[0]))
	}
	if m.Work.Began != "" {
		return skippedAfter.quoting(m.Work.Began)
	}
	if v.trial.Stalled > 0 && again == nil { // it came back before the crash
		return skippedInStall.plain()
	}
	return skipped.plain()
}

// surelyWrote is false under TLS, where a query looks the same as a write.
func surelyWrote(s steps.Action) bool { return s.Wrote() && s.Last().Encrypted == 0 }

func storedBeforeFault(got steps.Comparison) bool {
	return slices.ContainsFunc(got.Finished(), steps.Action.Wrote)
}

// whyWrittenInVain returns the cause for a lost message that has got all of its writes, some of them on its redelivery.
func (v *view) whyWrittenInVain(m *history.Message, got steps.Comparison) *cause {
	stored, beforeFault := storedBeforeFault(got), steps.Comparison{Path: got.Path, Own: got.Finished()}
	switch {
	case stored && beforeFault.Missing() == nil:
		return rewritten
	case !stored && v.inStaleBatch(m):
		return skippedInBatch
	}
	return skipped.saying("it came again and got its writes, but the result is not the same as without the fault")
}

// inStaleBatch reports whether a message was written together with one whose write had taken effect before the fault.
func (v *view) inStaleBatch(m *history.Message) bool {
	var stored []string
	for _, s := range v.run().Steps() {
		if !s.Wrote() {
			continue
		}
		if !s.AfterFault {
			stored = append(stored, s.Messages...)
		} else if s.About(m.Number) && slices.ContainsFunc(stored, s.About) {
			return true
		}
	}
	return false
}
