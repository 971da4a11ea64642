package check_test

import (
	"flag"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var simulations = flag.Uint64("simulations", 100, "the number of simulated drills for each kind of recovery")

// lossCheck returns the check that says which writes this recovery must keep.
func (s *simulation) lossCheck() harness.Check {
	switch s.source {
	case fromSurvivor:
		return check.CutAtSurvivor{Host: "m1"}
	case fromBackup:
		return check.CutAtSnapshot{}
	default:
		return check.NothingLost{}
	}
}

// isKept reports whether an operation is an acknowledged change that the recovered cluster has.
func (s *simulation) isKept(o harness.Operation) bool {
	return o.Effective && slices.ContainsFunc(s.etcd.events(o.Revision, o.Revision), func(e harness.WatchEvent) bool {
		return e.Key == o.Effects[0].Key && e.Value == o.Effects[0].Value
	})
}

// trueClaims returns the checks of the history whose claims are true of this drill.
func (s *simulation) trueClaims() []harness.Check {
	checks := []harness.Check{
		s.lossCheck(), check.Linearizable{}, check.NewWritesKept{}, check.LeasesAgree{}, check.WatchersAgree{}, check.BumpCoversInterval{},
	}
	if s.source == fromOwnDisks {
		checks = append(checks, check.Linearizable{UntilOutage: true})
	} else {
		checks = append(checks, check.LossWithinPolicy{Interval: time.Hour}, check.CutAtSnapshot{OrSurvivor: "m1"})
	}

	keptAll := !slices.ContainsFunc(s.ops, func(o harness.Operation) bool {
		wasOld := s.source != fromOwnDisks && o.Call < s.ev.Marks[harness.HistoryReplaced]
		return o.Effective && wasOld && o.Revision > s.cut
	})
	if keptAll {
		checks = append(checks, check.NothingLost{})
	}
	if keptAll || s.bump > 0 {
		checks = append(checks, check.RevisionsUnique{})
	}
	if s.bump > 0 || slices.Equal(s.seen, s.etcd.events(2, s.etcd.revision)) {
		checks = append(checks, check.WatcherInformed{})
	}
	return checks
}

func confusesClusters(r harness.Result) bool {
	return strings.Contains(r.Detail, "either the old or the recovered cluster")
}

// mayBeInconclusive reports whether the drill lacks evidence that a check needs.
func (s *simulation) mayBeInconclusive(c harness.Check, r harness.Result) bool {
	if confusesClusters(r) {
		return s.oldToken
	}
	switch c.(type) {
	case check.Linearizable:
		return s.blind
	case check.WatchersAgree:
		return s.ev.Replay == nil
	case check.RevisionsUnique:
		return strings.Contains(r.Detail, "no acknowledged write was newer")
	}
	return false
}

func TestSoundRecoveriesAreNeverViolated(t *testing.T) {
	for _, kind := range recoveryKinds {
		t.Run(kind.name, func(t *testing.T) {
			t.Parallel()
			inconclusive := map[string]int{}
			for seed := range *simulations {
				s := simulate(seed, kind)
				for _, c := range s.trueClaims() {
					switch r := c.Judge(s.ev); {
					case r.Verdict == harness.Inconclusive && s.mayBeInconclusive(c, r):
						inconclusive[c.Name()]++
					case r.Verdict != harness.Held:
						t.Errorf("seed %d, cut %d: %s is %v, want held: %s", seed, s.cut, c.Name(), r.Verdict, r.Detail)
					}
				}
			}
			t.Logf("inconclusive, of %d drills: %v", *simulations, inconclusive)
		})
	}
}

// finalPuts returns the acknowledged puts whose first key still has their value, and which no other write can have deleted.
func (s *simulation) finalPuts() []harness.Operation {
	return slices.DeleteFunc(slices.Clone(s.ops), func(o harness.Operation) bool {
		if !s.isKept(o) {
			return true
		}
		found := s.final[o.Effects[0].Key]
		return found == nil || found.ModRevision != o.Revision || slices.ContainsFunc(s.ops, func(other harness.Operation) bool {
			e, _ := other.EffectOn(found.Key)
			return e.Delete && e.Guard >= o.Revision
		})
	})
}

// losePut removes the key of the first final put that matches, and returns the checks. It returns nil if there is no such put.
func (s *simulation) losePut(matches func(harness.Operation) bool, checks ...harness.Check) []harness.Check {
	puts := s.finalPuts()
	i := slices.IndexFunc(puts, matches)
	if i < 0 {
		return nil
	}
	delete(s.final, puts[i].Effects[0].Key)
	return checks
}

func (s *simulation) isAfterRecovery(o harness.Operation) bool {
	return o.Call > s.ev.Marks[harness.ProcedureEnded]
}

// plantedLosses each damage a sound drill, and return the checks that must be violated, or nil if the drill has no such data.
var plantedLosses = map[string]func(*simulation) []harness.Check{
	"a write from before the backup": func(s *simulation) []harness.Check {
		matches := func(o harness.Operation) bool {
			return o.Kind != harness.LeaseOp && o.Revision < s.ev.Backups[0].Revision
		}
		return s.losePut(matches, s.lossCheck())
	},
	"a write that later kept writes follow": func(s *simulation) []harness.Check {
		old := slices.DeleteFunc(s.finalPuts(), func(o harness.Operation) bool {
			return o.Kind == harness.LeaseOp || o.Call > s.ev.Marks[harness.Struck]
		})
		return s.losePut(func(o harness.Operation) bool { return len(old) > 1 && o.ID == old[0].ID }, check.Linearizable{})
	},
	"a write after the recovery": func(s *simulation) []harness.Check {
		matches := func(o harness.Operation) bool { return o.Kind != harness.LeaseOp && s.isAfterRecovery(o) }
		return s.losePut(matches, s.lossCheck(), check.NewWritesKept{}, check.Linearizable{})
	},
	"a leased key": func(s *simulation) []harness.Check {
		matches := func(o harness.Operation) bool {
			return o.Kind == harness.LeaseOp && (o.ID == 1 || s.isAfterRecovery(o))
		}
		return s.losePut(matches, check.LeasesAgree{})
	},
	"a delete": func(s *simulation) []harness.Check {
		for _, o := range s.ops {
			if s.isKept(o) && s.isAfterRecovery(o) && o.Effects[0].Delete {
				s.final[o.Effects[0].Key] = s.etcd.get(o.Effects[0].Key, o.Revision-1)
				return []harness.Check{s.lossCheck(), check.Linearizable{}}
			}
		}
		return nil
	},
	"a value for one read": func(s *simulation) []harness.Check {
		for _, o := range s.ops {
			if o.Read == nil || o.Read.Found == nil || o.Read.Serializable || !s.isAfterRecovery(o) {
				continue
			}
			if slices.ContainsFunc(s.finalPuts(), func(put harness.Operation) bool { return put.Effects[0].Value == o.Read.Found.Value }) {
				o.Read.Found = nil
				return []harness.Check{check.Linearizable{}}
			}
		}
		return nil
	},
	"an event of the watcher": func(s *simulation) []harness.Check {
		if s.ev.Watcher.Told != "" {
			return nil
		}
		s.unsee(s.ops[0].Revision)
		return []harness.Check{check.WatcherInformed{}}
	},
	"an event of the history": func(s *simulation) []harness.Check {
		if s.ev.Replay == nil {
			return nil
		}
		s.replayed = s.replayed[:len(s.replayed)-1]
		return []harness.Check{check.WatchersAgree{}}
	},
}

// mayHideInBump reports whether a result names an unanswered write that may have one of the revisions that a bump has compacted.
func (s *simulation) mayHideInBump(r harness.Result) bool {
	return s.bump > 0 && strings.Contains(r.Detail, "may have taken effect without being observed")
}

// isViolated reports whether the drill as a whole is violated.
func (s *simulation) isViolated() bool {
	return slices.ContainsFunc(s.trueClaims(), func(c harness.Check) bool { return c.Judge(s.ev).Verdict == harness.Violated })
}

// If a check lacks evidence, another one must find the loss.
func TestPlantedLossesAreViolated(t *testing.T) {
	for name, plant := range plantedLosses {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			violations, inconclusive := 0, 0
			for _, kind := range recoveryKinds {
				for seed := range *simulations / 4 {
					s := simulate(seed, kind)
					for _, c := range plant(s) {
						switch r := c.Judge(s.ev); {
						case r.Verdict == harness.Violated:
							violations++
						case r.Verdict == harness.Inconclusive && (s.mayBeInconclusive(c, r) || s.mayHideInBump(r)):
							inconclusive++
							if !s.isViolated() {
								t.Errorf("%s, seed %d: no check is violated, and %s is inconclusive: %s", kind.name, seed, c.Name(), r.Detail)
							}
						default:
							t.Errorf("%s, seed %d, cut %d: %s is %v, want violated: %s", kind.name, seed, s.cut, c.Name(), r.Verdict, r.Detail)
						}
					}
				}
			}
			if violations <= 3*inconclusive {
				t.Errorf("got %d violations and %d inconclusive results, want more than three quarters violated", violations, inconclusive)
			}
		})
	}
}
