package schedule

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

const seeds = 300

var anyHosts = Limits{TwoVersions: true}

// The rules are written out again here by the names of the faults, so that a mistake in the table or the model shows.
var (
	destroying = []string{"lose-host", "ruin-data", "flip-wal"}
	slowing    = []string{"delay", "lose-packets", "slow-writes", "slow-fsync"}
	unsound    = []string{"wipe-data", "flip-database", "flip-snapshot", "truncate-wal", "remove-wal-segment", "exceed-quota", "raise-alarm", "expire-certificates"}
)

// audit returns an error if the events could cost etcd data or its quorum for good, or leave the cluster unhealthy.
func audit(members int, events []harness.ScheduleEvent) error {
	hosts := harness.HostNames(1, members)
	faulty, away, noVoter, upgraded := map[string]bool{}, map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, e := range events {
		struck := []string{e.Host}
		switch e.Kind {
		case "cut-all-power":
			struck = hosts
		case "partition-pair":
			struck = append(struck, hosts[(slices.Index(hosts, e.Host)+1)%members])
		}
		switch _, isOperation := operationNamed(e.Kind); {
		case slices.Contains(unsound, e.Kind):
			return errors.New(e.Kind + " is not survivable")
		case e.Kind == Repair:
			delete(faulty, e.Host)
			delete(away, e.Host)
		case e.Kind == ReplaceMember, e.Kind == ReplaceWithLearner, e.Kind == PromoteLearner:
			if e.Kind != PromoteLearner {
				delete(faulty, e.Host)
				delete(away, e.Host)
				if len(upgraded) == members-1 { // the last old member comes back as a new one
					upgraded[e.Host] = true
				}
			}
			if delete(noVoter, e.Host); len(away)+len(noVoter) > 0 || members < 3 {
				return errors.New(e.String() + " changes an unhealthy cluster")
			}
			if e.Kind == ReplaceWithLearner {
				noVoter[e.Host] = true
			}
		case e.Kind == Upgrade && upgraded[e.Host]:
			return errors.New(e.Host + " is upgraded twice")
		case e.Kind == Upgrade:
			upgraded[e.Host] = true
		case isOperation && e.Kind != Restart && 2*len(away) > members:
			return errors.New(e.String() + " has no quorum")
		case slices.Contains(destroying, e.Kind):
			if noVoter[e.Host] = true; len(noVoter) > 1 || members < 3 {
				return errors.New(e.String() + " destroys too much")
			}
		case !isOperation && e.For == 0 && e.Kind != "kill-etcd":
			for _, host := range struck {
				if faulty[host] = true; !slices.Contains(slowing, e.Kind) {
					away[host] = true
				}
			}
		}
	}
	if len(faulty)+len(noVoter) > 0 || len(upgraded)%members != 0 {
		return errors.New("the cluster is not healthy in the end")
	}
	return nil
}

// expectSound checks a schedule together with the ending that a drill adds.
func expectSound(t *testing.T, s harness.Schedule) {
	t.Helper()
	m := NewModel(s.Members)
	for _, e := range s.Events {
		m = m.After(e)
	}
	s.Events = slices.Concat(s.Events, m.Ending())
	if err := errors.Join(Validate(s), audit(s.Members, s.Events)); err != nil {
		t.Fatalf("%v:\n%s", err, s)
	}
}

func TestSchedulesKeepToTheModelWhereverTheyEnd(t *testing.T) {
	for seed := range int64(seeds) {
		s := Generate(seed, Limits{Members: int(seed % 6), TwoVersions: true})
		if len(s.Events) != Length {
			t.Fatalf("got %d events, want %d:\n%s", len(s.Events), Length, s)
		}
		for ; len(s.Events) > 0; s.Events = s.Events[:len(s.Events)-1] {
			expectSound(t, s)
		}
	}
}

func TestSchedulesPrintAndParseBack(t *testing.T) {
	for seed := range int64(seeds) {
		text := Generate(seed, anyHosts).String()
		got, err := Read(strings.NewReader(text), anyHosts)
		if err != nil || !reflect.DeepEqual(got, Generate(seed, anyHosts)) {
			t.Fatalf("got %v and\n%s\nwant\n%s", err, got, text)
		}
	}
}

func TestEveryKindIsInSomeSchedulesButNotInAll(t *testing.T) {
	in := map[string]int{}
	for seed := range int64(seeds) {
		text := strings.Fields(Generate(seed, anyHosts).String())
		for _, word := range slices.Compact(slices.Sorted(slices.Values(text))) {
			in[word]++
		}
	}
	for _, word := range append(Kinds(), "meanwhile", "aged:") {
		if in[word] == 0 || in[word] > seeds*4/5 {
			t.Errorf("%s is in %d of %d schedules, want some, and at most four fifths", word, in[word], seeds)
		}
	}
}

func TestSchedulesKeepToTheLimits(t *testing.T) {
	none := errors.New("pods have none")
	limits := Limits{NoNetwork: none, NoDisk: none, Without: []string{Defragment, ReplaceMember}}
	forbidden := func(e harness.ScheduleEvent) bool {
		return Needs(e) != harness.Faultable{} || slices.Contains([]string{Defragment, ReplaceMember, Upgrade, loseHost}, e.Kind)
	}
	for seed := range int64(seeds) {
		if s := Generate(seed, limits); slices.ContainsFunc(s.Events, forbidden) {
			t.Fatalf("an event is beyond the limits:\n%s", s)
		}
	}
}

func TestOneKindIsEnoughForASchedule(t *testing.T) {
	for _, kind := range []string{Upgrade, Restart, "power-off", "partition-pair"} {
		limits := Limits{TwoVersions: true, Without: slices.DeleteFunc(Kinds(), func(other string) bool { return other == kind })}
		if s := Generate(1, limits); len(s.Events) == 0 || s.Events[0].Kind != kind {
			t.Errorf("want only %s, got\n%s", kind, s)
		}
	}
	if err := (Limits{Without: anyHosts.drawable()}).Validate(); err == nil {
		t.Error("limits without any kind are valid, want an error")
	}
}

func TestAStalledReplacementIsFinishedInTheEnd(t *testing.T) {
	m := NewModel(3).After(harness.ScheduleEvent{Kind: "stop-etcd", Host: "m2"})
	got := m.AfterStalled(harness.ScheduleEvent{Kind: ReplaceWithLearner, Host: "m2"}).Ending()
	if want := []harness.ScheduleEvent{{Kind: ReplaceMember, Host: "m2"}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
