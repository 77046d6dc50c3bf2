package experiment

import "sync/atomic"

// onceValues is sync.OnceValues for work that takes long. Its callers wait on a channel, because fake time stands still
// while a goroutine waits for a mutex.
func onceValues[T any](work func() (T, error)) func() (T, error) {
	var begun atomic.Bool
	var value T
	var err error
	done := make(chan struct{})
	return func() (T, error) {
		if !begun.Swap(true) {
			value, err = work()
			close(done)
		}
		<-done
		return value, err
	}
}
