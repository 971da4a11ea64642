package backups

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestASlowdownDelaysBackupsUntilItEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b Backups
		began := time.Now()
		time.AfterFunc(90*time.Second, b.SlowDown(time.Minute))
		for i, want := range []time.Duration{time.Minute, 90 * time.Second, 90 * time.Second} {
			b.awaitSlowdown(t.Context())
			if got := time.Since(began); got != want {
				t.Errorf("backup %d may begin after %v, want %v", i+1, got, want)
			}
		}
	})
}
