package timing

// Stillness tells a program that sleeps from one that looks idle in a single sample, as it does while one
// thread wakes another or waits for mqlab. It counts samples and not time, because mqlab may be starved too.
type Stillness struct{ samples int }

// Lasts takes the sample of a tick, and reports whether enough samples in a row were idle.
func (s *Stillness) Lasts(idle bool) bool {
	if s.samples++; !idle {
		s.samples = 0
	}
	return s.samples > int(LeastQuiet/Tick)
}
