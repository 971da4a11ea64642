package outage

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Recording returns the most that the recording of a runbook may have added to the time between two offsets. Unlike Own, it must
// not be subtracted from an outage: while one command waited for the recording, another one or etcd may have been the slower part.
func Recording(ev *harness.Evidence, from, to time.Duration) time.Duration {
	return overlap(ev.Runbook.Recording, from, to)
}
