package rehearse

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// choiceSeen holds the observations on the choice of the backup.
type choiceSeen struct{}

func (r *rehearsal) choicePromises(promise promiseFunc) {
	if r.o.MaxAge > 0 {
		promise("young-enough", "The snapshot was last modified within --max-age; the file does not say when it was taken.", "", r.youngEnough)
	}
}

// clockSkew is how far in the future a file's time may be.
const clockSkew = 5 * time.Minute

func (r *rehearsal) youngEnough() harness.Result {
	age, known := r.report.Age()
	if !known {
		return result(harness.Inconclusive, "the file's modification time is not known")
	}
	modified := r.report.Source.Taken.Format(time.RFC3339)
	if age < -clockSkew {
		return result(harness.Inconclusive, "the file was last modified at %s, which is in the future: the clocks differ", modified)
	}
	return result(heldIf(age <= r.o.MaxAge), "the file was last modified %s ago, at %s; the limit is %s", max(age, 0).Round(time.Second), modified, r.o.MaxAge)
}
