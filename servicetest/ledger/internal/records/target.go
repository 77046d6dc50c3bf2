package records

import (
	"syscall"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/work"
)

// target is the fault.Target of a strike.
type target struct {
	records  *Records
	instance *Instance
	at       moment.Moment
	status   history.Word // for the timeline
}

func (t *target) Kill() {
	t.instance.kill()
	t.status = "crash_injected"
}

func (t *target) Terminate(allProcesses bool) {
	t.instance.Process.Signal(t.records.config.StopSignal, allProcesses)
	t.instance.Stopping = true
}

func (t *target) Sever() {
	t.records.mode.sever(t)
	t.status = "cut"
}

func (t *target) cutBroker() {
	r := t.records
	r.Proxy.Sever()
	r.Contact.Cuts++
	t.instance.severed = r.now()
}

// Freeze also holds the instance's moments, because SIGSTOP reaches the threads one by one.
func (t *target) Freeze() {
	t.instance.Process.Signal(syscall.SIGSTOP, true)
	t.instance.frozen = true
	t.Hold()
}

func (t *target) Hold() { t.records.Current.overlap.thawed = make(chan struct{}) }

func (t *target) FailWrite(int) {
	t.instance.fail(t.at)
	if t.at.Verb == "write" && !units.InSQLite(t.at) {
		t.records.Current.strike.failed = t.at
	}
}

// Alarm is for fault.Alarm. Only a traced process reports an alarm.
func (t *target) Alarm(thread int) {
	if traced, can := t.instance.Process.(interface{ Alarm(thread int) }); can {
		traced.Alarm(thread)
	}
	t.instance.decoder.Abandon(t.at)
	if t.at.Verb != moment.Send { // a library may repeat an interrupted call before the handler runs
		t.records.Current.strike.failed = t.at
	}
}

func (t *target) KillProcess(pid int) {
	_ = syscall.Kill(pid, syscall.SIGKILL) // fails if the process has just ended
}

func (t *target) LoseAnswer(thread int) {
	t.spoil(launch.Spoiler.LoseAnswer, thread)
	work.Began(t.records.Current.subjects(t.at, t.instance), t.at)
}

func (t *target) Unavailable(thread int) { t.spoil(launch.Spoiler.Unavailable, thread) }

func (t *target) spoil(how func(launch.Spoiler, int) bool, thread int) {
	if spoiler, ok := t.instance.Process.(launch.Spoiler); !ok || !how(spoiler, thread) {
		t.records.Current.Missed = "mqlab cannot relay the connection to " + t.at.Target
	}
}
