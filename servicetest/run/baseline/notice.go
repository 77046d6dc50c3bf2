package baseline

import "github.com/mqlab/mqlab/servicetest/progress"

// explainWaits adds the evidence so far to the report of a long wait, until stop is called. Only the timeout tells a
// handler that drops the message from a slow one, and the user can often tell at once.
func (p *Profiler) explainWaits() (stop func()) {
	report := p.Progress.Report
	p.Progress.Report = func(now progress.Progress) {
		report(now)
		if now.Phase != progress.Waiting {
			return
		}
		if text := p.Supervisor.Unfinished(); text != "" {
			report(progress.Progress{Phase: progress.Warning, Name: text})
		}
	}
	return func() { p.Progress.Report = report }
}
