package sweep

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

func TestEstimateIsByTheRunsMostAlike(t *testing.T) {
	at := func(procedure string, mib policy.Size) policy.Point {
		return policy.Point{Procedure: procedure, Size: mib << 20, ValueSize: 512, Members: 3}
	}
	run := func(p policy.Point, seconds int64) policy.Run { return policy.Run{Point: p, Took: seconds * 1000} }
	left := func(points ...policy.Point) (all []task) {
		for _, p := range points {
			all = append(all, task{Point: p})
		}
		return all
	}
	broke := run(at("a", 64), 1)
	broke.Broke = "no disk"
	for name, c := range map[string]struct {
		left []task
		runs []policy.Run
		want string
	}{
		"nothing yet":          {left(at("a", 64)), nil, "no estimate yet"},
		"nothing that counts":  {left(at("a", 64)), []policy.Run{broke}, "no estimate yet"},
		"its own point":        {left(at("a", 64), at("a", 64)), []policy.Run{run(at("a", 64), 10), run(at("a", 64), 20), run(at("b", 64), 500)}, "about 30 s"},
		"its size":             {left(at("a", 64)), []policy.Run{run(at("b", 64), 40), run(at("a", 1024), 500)}, "about 40 s"},
		"another size":         {left(at("a", 64), at("a", 4096)), []policy.Run{run(at("a", 64), 30)}, "more than 30 s (some sizes have not been measured yet)"},
		"until it has run":     {left(at("a", 64), at("b", 128)), []policy.Run{run(at("a", 64), 10), run(at("a", 128), 500)}, "about 9 min"},
		"hours":                {left(at("a", 64), at("a", 64)), []policy.Run{run(at("a", 64), 7200)}, "about 4.0 h"},
		"a broken one is none": {left(at("a", 64)), []policy.Run{broke, run(at("a", 64), 12)}, "about 12 s"},
	} {
		if got := estimate(c.left, c.runs); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestOutcomeInALine(t *testing.T) {
	undecided := harness.Inconclusive
	for want, run := range map[string]policy.Run{
		"passed in 20.00 s; recovered after 3.20 s; 4 writes over 0.03 s lost (expected: at most 1.02 s)": {
			Took: 20_000, Verdict: harness.Held, RecoveryMS: new(int64(3200)), Loss: &policy.Loss{LostWrites: 4, LostMS: 30, BoundMS: 1020},
		},
		"FAILED in 20.00 s; no recovery was observed; 400 writes over 9.00 s lost, and the backup was 9.50 s old: MORE THAN THE EXPECTED 1.02 s; did not pass: loss-within-policy": {
			Took: 20_000, Verdict: harness.Violated, Loss: &policy.Loss{LostWrites: 400, LostMS: 9000, AgeMS: 9500, BoundMS: 1020}, Failed: []string{"loss-within-policy"},
		},
		"INCONCLUSIVE in 20.00 s; no recovery was observed; 4 writes over 1.30 s lost, not evaluated because taking and verifying a backup took longer than the interval": {
			Took: 20_000, Loss: &policy.Loss{LostWrites: 4, LostMS: 1300, BoundMS: 1020, Verdict: &undecided},
		},
		"INCONCLUSIVE in 1.00 s; recovered after 0.10 s; loss unknown; excluded because timing is unreliable: busy": {
			Took: 1000, RecoveryMS: new(int64(100)), Unfit: []string{"busy"},
		},
	} {
		if got := outcome(run, true); got != want {
			t.Errorf("%q\nwant %q", got, want)
		}
	}
}

// No text makes the reader of runs panic, and what it calls whole is read again.
func FuzzParse(f *testing.F) {
	f.Add([]byte(`{"size_bytes":1,"value_size":1,"members":1,"procedure":"x","number":1,"seed":1,"started":"2026-11-25T03:00:00Z","took_ms":5,"verdict":"held"}` + "\n" + `{"size_by`))
	f.Fuzz(func(t *testing.T, text []byte) {
		runs, whole, err := parse(text)
		if err != nil {
			return
		}
		again, rest, err := parse(text[:whole])
		if err != nil || len(again) != len(runs) || rest != whole {
			t.Errorf("%d runs in %d bytes, and then %d in %d: %v", len(runs), whole, len(again), rest, err)
		}
	})
}
