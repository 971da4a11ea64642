package userjob

import (
	"strings"
	"testing"
	"time"
)

func TestOnlyAJobThatWouldWaitForEverIsBlamedAfterACutOff(t *testing.T) {
	for name, tt := range map[string]struct {
		seen     boundedRun
		starts   int
		problem  string
		hasDoubt bool
	}{
		"its timeout expired, and it slept": {boundedRun{killedClient: true, waited: time.Minute}, 1, "within", true},
		"its timeout expired":               {boundedRun{killedClient: true}, 1, "waited for a member", false},
		"it has no timeout":                 {boundedRun{killedClient: true, blockedOn: []string{"m1"}, waited: time.Minute}, 1, "for ever", false},
		"another host went on, and slept":   {boundedRun{killedClient: true, blockedOn: []string{"m1"}, waited: time.Minute}, 2, "within", true},
	} {
		f := failureInDisaster(attempt{results: make([]result, tt.starts)}, tt.seen)
		if !strings.Contains(f.Problem, tt.problem) || (f.Doubt != "") != tt.hasDoubt {
			t.Errorf("%s: got the problem %q and the doubt %q", name, f.Problem, f.Doubt)
		}
	}
}

func TestALockDoesNotExplainAnErrorOfEtcd(t *testing.T) {
	for output, want := range map[string]bool{
		"Error: another backup is running":                                      false,
		"Error: etcdserver: authentication failed, invalid user ID or password": true,
	} {
		if got := askedEtcd(nil, output); got != want {
			t.Errorf("%q: got %v, want %v", output, got, want)
		}
	}
}

func TestAnHourlyJobMeetsTheFileOfTheDay(t *testing.T) {
	h := historyOf(fileWith("2027-03-01.gz", &content{revision: 7}))
	h.step = 24 * time.Hour
	for _, tt := range []struct {
		every        time.Duration
		serves, want bool
	}{{time.Hour, false, false}, {time.Hour, true, true}, {h.step, false, true}} {
		h.every = tt.every
		if got := h.needsNewName(tt.serves); got != tt.want {
			t.Errorf("%+v: got %v", tt, got)
		}
	}
}
