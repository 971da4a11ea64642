package console

import (
	"sync"
	"time"
)

// busyInterval is the time between two lines of Busy, in multiples of Console.Patience.
const busyInterval = 5

// Busy says on standard error what a command is doing, if that takes longer than c.Patience. It repeats this until done is called.
func (c *Console) Busy(activity func() string) (done func()) {
	if c.Quiet || c.Patience == 0 {
		return func() {}
	}

	ended := make(chan struct{})
	var reporter sync.WaitGroup
	began := time.Now()
	reporter.Go(func() {
		for wait := c.Patience; ; wait = busyInterval * c.Patience {
			select {
			case <-ended:
				return
			case <-time.After(wait):
				c.Say("%s (%.0f s)", activity(), time.Since(began).Seconds())
			}
		}
	})
	return func() {
		close(ended)
		reporter.Wait()
	}
}
