package plan

import (
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// RhythmOf measures a program's detached acks. The single message of the profile must have
// followed the batch at once. uncommitted counts the messages that have stayed uncommitted.
func RhythmOf(p *history.Profile, uncommitted int) history.Rhythm {
	r, many, one := p.Rhythm, p.Many, p.One
	i, j := many.LastIndex(moment.Ack), one.LastIndex(moment.Ack)
	r.Work = many.Duration()
	r.TooLow = uncommitted == PartitionsOfABatch(p) && j > 0
	r.Silent = max(i, j) < 0
	if min(i, j) < 1 {
		return r
	}
	delay := max(many[:i+1].Duration()-many[:i].Duration(), one[:j+1].Duration()-one[:j].Duration())
	r.Work = many[i-1].Time.Sub(many[0].Time)
	r.Timed = one[j].Time.Sub(one[j-1].Time) > timing.SlowTimer
	r.Waits = min(one[j-1].Time.Sub(one[0].Time), delay) > timing.NoticeableWait
	r.Period = timing.Period(delay, one[j].Time.Sub(many[i].Time))
	return r
}
