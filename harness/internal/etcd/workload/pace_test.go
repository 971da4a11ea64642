package workload

import (
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/time/rate"
)

func TestWritesKeepTheirRateAndGoOutWithTheProbes(t *testing.T) {
	for _, perSecond := range []int{1, 40, 120, 4000} {
		synctest.Test(t, func(t *testing.T) {
			traffic := &Traffic{cfg: Config{ProbeEvery: defaultProbeEvery}, pace: rate.NewLimiter(rate.Limit(perSecond), 1), began: time.Now()}
			writes := 0
			for traffic.awaitTurn(t.Context()) && time.Since(traffic.began) < 10*time.Second {
				writes++
				if at := time.Since(traffic.began); at%defaultProbeEvery != 0 {
					t.Fatalf("at %d per second, a write is sent at %v, between two probes", perSecond, at)
				}
			}
			if want := 10 * perSecond; writes < want || writes > want+1 {
				t.Errorf("got %d writes in ten simulated seconds, want %d", writes, want)
			}
		})
	}
}
