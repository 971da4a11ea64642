package scenarios

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
)

// on runs a step on other hosts.
func on(name string, who harness.Selector) mistake {
	return change(name, func(s *harness.Step) error { s.On = who; return nil })
}

// instead replaces the action of a step.
func instead(name string, do harness.Action) mistake {
	return change(name, func(s *harness.Step) error { s.Do = do; return nil })
}

// rewrite changes a step's command.
func rewrite(name, old, typed string) mistake {
	return change(name, func(s *harness.Step) error {
		text := s.Do.String()
		if !strings.Contains(text, old) {
			return fmt.Errorf("step %q does not contain the text to replace, %q: %s", name, old, text)
		}
		s.Do = harness.Script(strings.ReplaceAll(text, old, typed))
		return nil
	})
}

// misread changes the pattern that extracts a value from a step's output.
func misread(name, old, read string) mistake {
	return change(name, func(s *harness.Step) error {
		s.Learns = slices.Clone(s.Learns)
		for i, f := range s.Learns {
			if !strings.Contains(f.Pattern, old) {
				return fmt.Errorf("the pattern of step %q does not contain %q: %s", name, old, f.Pattern)
			}
			s.Learns[i].Pattern = strings.ReplaceAll(f.Pattern, old, read)
		}
		return nil
	})
}

// once limits a retried step to one attempt, with etcdctl's 5 s timeout. Use it if a correct recovery passes the step sooner.
func once(name string) mistake {
	return change(name, func(s *harness.Step) error { s.Await = false; return nil })
}

// failFast limits a step that is known to fail to one short attempt. The proof steps run first, to show that retries cannot help.
func failFast(name string, proof ...harness.Step) mistake {
	return func(steps []harness.Step) ([]harness.Step, error) {
		at, err := find(steps, name)
		if err != nil {
			return nil, err
		}
		steps[at].Await = false
		steps[at].Do = harness.Script("export ETCDCTL_COMMAND_TIMEOUT=1s\n" + steps[at].Do.String())
		return slices.Insert(steps, at, proof...), nil
	}
}

// crashLoop waits until etcd on a host has exited two more times.
func crashLoop(host string) harness.Step {
	return harness.Step{Name: "see that etcd on " + host + " does not stay up", On: harness.Hosts(host), Do: awaitCrashes{}}
}

type awaitCrashes struct{}

func (awaitCrashes) String() string { return "wait until etcd has ended twice more" }

func (awaitCrashes) Do(ctx context.Context, _ harness.Site, on harness.Host, _ string) (harness.Output, error) {
	before, err := on.Etcd(ctx)
	if err != nil {
		return harness.Output{}, err
	}
	state, err := on.AwaitEtcd(ctx, "etcd has ended twice more", func(now harness.EtcdState) bool { return now.Exits >= before.Exits+2 })
	return harness.Output{Stdout: state.String() + "\n"}, err
}

// connected waits for etcd's health interval, during which etcd rejects even valid membership changes.
var connected = harness.Step{Name: "wait for etcd's health interval", On: harness.Hosts("m1"), Do: harness.Script("sleep 5")}

// first adds steps before all others.
func first(extra ...harness.Step) mistake {
	return func(steps []harness.Step) ([]harness.Step, error) {
		return slices.Concat(extra, steps), nil
	}
}

// after adds a step after another one.
func after(name string, extra harness.Step) mistake {
	return func(steps []harness.Step) ([]harness.Step, error) {
		at, err := find(steps, name)
		if err != nil {
			return nil, err
		}
		return slices.Insert(steps, at+1, extra), nil
	}
}

// until omits every step after the named step.
func until(name string) mistake {
	return func(steps []harness.Step) ([]harness.Step, error) {
		at, err := find(steps, name)
		return steps[:at+1], err
	}
}

// expel ends a procedure by removing the member of m3.
func expel(steps []harness.Step) ([]harness.Step, error) {
	through := harness.Hosts("m1")
	return append(steps,
		harness.Step{Name: "find the member to give up", On: through, Do: harness.Script("{{etcdctl name}} member list"),
			Learns: []harness.Fact{{Name: "given up", Pattern: `(?m)^([0-9a-f]+), \w+, m3, `}}},
		harness.Step{Name: "remove it", On: through, Await: true, Do: harness.Script(`{{etcdctl name}} member remove {{known "given up"}}`)},
	), nil
}

// forceNewCluster makes a host's member the only one.
func forceNewCluster(host string) harness.Step {
	return harness.Step{Name: "force a new cluster", On: harness.Hosts(host), Replaces: true, Do: harness.Script(
		"cat > /root/etcd.yaml <<'EOF'\n{{manifest name `force-new-cluster=true`}}EOF\nmv /root/etcd.yaml " + harness.ManifestPath +
			"\nuntil {{etcdctl name}} endpoint health; do sleep 0.2; done")}
}

// withDeadline sets the time limit of the recovery, usually to shorten a drill that cannot succeed.
func withDeadline(s harness.Scenario, within time.Duration) harness.Scenario {
	s.Within = within
	return s
}

// withDeadBackupJob stops the backup job after the given number of backups, long before the fault. The policy uses the scenario's interval.
func withDeadBackupJob(s harness.Scenario, after int) harness.Scenario {
	s.Backups.Dies = after
	s.Backups.Age = 0
	return withinPolicy(s)
}

// withinOutage adds a required check that limits the outage.
func withinOutage(s harness.Scenario, limit time.Duration) harness.Scenario {
	s.Promises = append(slices.Clone(s.Promises), check.OutageWithinLimit{Limit: limit, WithoutOwnTime: true})
	return s
}

// withinPolicy adds a required check that data loss is consistent with the backup interval.
func withinPolicy(s harness.Scenario) harness.Scenario {
	s.Promises = append(slices.Clone(s.Promises), check.LossWithinPolicy{Interval: s.Backups.Every})
	return s
}

// alarmed raises an alarm before the scenario's faults, so that a backup contains the alarm.
func alarmed(s harness.Scenario) harness.Scenario {
	s.Break = append([]harness.Fault{fault.RaiseAlarm{Who: harness.Hosts("m1"), BackedUp: true}}, s.Break...)
	return s
}

// strictly turns every hazard into a required check, as --strict does.
func strictly(s harness.Scenario) harness.Scenario {
	s.Promises = append(append([]harness.Check{}, s.Promises...), s.Hazards...)
	s.Hazards = nil
	return s
}
