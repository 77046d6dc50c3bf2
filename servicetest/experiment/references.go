package experiment

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/mqlab/mqlab/servicetest/judge"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/wait"
)

// references performs the runs without a fault. Many experiments send the same messages, so each script runs once.
type references struct {
	pool   *pool
	paces  *paces
	known  run.Knowledge
	seeded bool
	played sync.Map // a function for the recording of each script

	begun, ended atomic.Int32
	report       func() // is called whenever a reference begins or ends
}

// within returns the references as the judge asks for them.
func (r *references) within(ctx context.Context) judge.Reference {
	return func(s run.Script) (run.Recording, error) { return r.play(ctx, s) }
}

func (r *references) play(ctx context.Context, s run.Script) (run.Recording, error) {
	switch s.Pace {
	case wait.Long:
		s.Pace = r.paces.quickest("")
	case wait.Fine: // only a recovery needs that
		s.Pace = wait.Usual
	}
	if !r.seeded {
		s = s.Edit(func(e *run.Episode) {
			e.Messages = slices.DeleteFunc(e.Messages, func(m run.Message) bool { return m.SeedOnly })
		})
	}
	key := s.Key()
	if _, isReal := r.played.Load(key); !isReal && r.pool.forks.apply(ctx) { // a confirmation must not get such a reference
		key += " forked"
	} else {
		ctx = withRealStarts(ctx)
	}
	once, _ := r.played.LoadOrStore(key, onceValues(func() (run.Recording, error) {
		r.begun.Add(1)
		r.report()
		defer r.end()
		return r.paces.perform(s.Pace, "", func(pace wait.Pace) (run.Recording, error) {
			s.Pace = pace
			return r.pool.perform(ctx, playing(r.known, s))
		})
	}))
	return once.(func() (run.Recording, error))()
}

func (r *references) end() {
	r.ended.Add(1)
	r.report()
}
