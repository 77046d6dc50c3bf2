package image

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// timer is a result of timer_create(2), which a fork does not inherit. Ruby before 3.3 has one from its start.
type timer struct{ id, clock, signal, value uint64 }

// describeTimers accepts only timers that signal the whole process, and that do not run.
func describeTimers(main *puppet, scratch uint64) (timers []timer, _ error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/timers", main.thread))
	for _, entry := range strings.Split("\n"+string(text), "\nID: ")[1:] {
		var t timer
		_, unusual := fmt.Sscanf(entry, "%d\nsignal: %d/%x\nnotify: signal/pid.%d\nClockID: %d", &t.id, &t.signal, &t.value, new(int), &t.clock)
		main.call(unix.SYS_TIMER_GETTIME, t.id, scratch)
		if runs := main.word(scratch+16)|main.word(scratch+24) != 0; runs || unusual != nil {
			return nil, errors.New("it has a timer that mqlab cannot copy")
		}
		timers = append(timers, t)
	}
	slices.SortFunc(timers, func(a, b timer) int { return cmp.Compare(a.id, b.id) })
	return timers, cmp.Or(err, main.err)
}

// create relies on the kernel, which numbers the timers of a process in turn.
func (t timer) create(main *puppet, scratch uint64) {
	const sizeofEvent = 64
	for main.err == nil {
		main.write(scratch, [sizeofEvent/8 + 1]uint64{t.value, t.signal}) // a struct sigevent, and room for the ID
		main.call(unix.SYS_TIMER_CREATE, t.clock, scratch, scratch+sizeofEvent)
		id := main.word(scratch + sizeofEvent)
		if id == t.id {
			return
		}
		if main.call(unix.SYS_TIMER_DELETE, id); id > t.id {
			main.err = cmp.Or(main.err, errors.New("a timer cannot get its former ID"))
		}
	}
}
