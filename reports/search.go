package reports

import (
	"cmp"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// SearchSchema is the value of Search.Schema.
const SearchSchema = 1

// Search is the result of `firedrill chaos`, which runs random schedules of faults. Drills that passed are counted, not listed.
type Search struct {
	Schema      int             `json:"search_schema"`
	Verdict     harness.Verdict `json:"verdict"`
	Runtime     string          `json:"runtime"`
	Cluster     string          `json:"cluster,omitempty"` // the value of --cluster
	EtcdVersion string          `json:"etcd_version"`
	Firedrill   string          `json:"firedrill_version"`
	Seed        int64           `json:"seed"` // of the first schedule of the first shard
	Started     time.Time       `json:"started"`
	Took        int64           `json:"took_ms"` // without shrinking
	Shard       int             `json:"shard,omitempty"`
	Shards      int             `json:"shards,omitempty"`
	Interrupted bool            `json:"interrupted,omitempty"`

	// MissingShards are the shards without a result, in a result of `firedrill report merge`.
	MissingShards []int `json:"missing_shards,omitempty"`
	// VersionMismatch is nil unless the drills ran a different minor version of etcd than the user's nodes.
	VersionMismatch *VersionMismatch `json:"version_mismatch,omitempty"`

	// Held counts the schedules that passed, and Sizes counts them by their number of members.
	Held  int         `json:"held"`
	Sizes map[int]int `json:"held_by_members,omitempty"`
	// Aged counts the schedules that passed on an aged cluster.
	Aged int `json:"held_aged,omitempty"`
	// Kinds counts the events of all passing schedules. Overlaps counts their faults that were injected during an operation.
	Kinds    []KindTally `json:"kinds"`
	Overlaps int         `json:"overlaps"`

	Violations []SearchViolation `json:"violations,omitempty"`
	// Others has one drill for each further check that was violated. They are not shrunk.
	Others   []OtherViolation `json:"other_violations,omitempty"`
	Unjudged []UnjudgedDrill  `json:"unjudged,omitempty"`
	Crashes  []SurvivedCrash  `json:"crashes,omitempty"` // the first few
}

// KindTally counts the events of one kind.
type KindTally struct {
	Kind       string `json:"kind"`
	Played     int    `json:"played"`
	TookEffect int    `json:"took_effect"`
	CannotRun  string `json:"cannot_run,omitempty"` // the reason
	Missed     string `json:"missed,omitempty"`     // why the first event without effect had none
}

// SearchViolation is a failing schedule, reduced to as few events as the search could manage.
type SearchViolation struct {
	Check    string   `json:"check"`
	Detail   string   `json:"detail"`
	Seed     int64    `json:"seed"`
	Members  int      `json:"members"`
	Aged     bool     `json:"aged,omitempty"`
	Events   []string `json:"events"`
	Original int      `json:"original_events"`
	// Candidates counts the drills that shrinking took. Minimal: no candidate was left to try.
	Candidates int  `json:"candidates"`
	Minimal    bool `json:"minimal"`
	// Replays counts the drills of Events after shrinking that had a verdict, and Reproduced those that violated Check.
	Replays    int      `json:"replays"`
	Reproduced int      `json:"reproduced"`
	LastWords  []string `json:"last_words,omitempty"` // of etcd processes that exited by themselves
	Report     Report   `json:"report"`               // of a violated drill of Events; its Rerun replays them
}

// OtherViolation is an additional failing drill, whose schedule the search did not shrink.
type OtherViolation struct {
	Check     string `json:"check"`
	Directory string `json:"directory"`
}

// UnjudgedDrill is a drill that was inconclusive, or in which firedrill failed.
type UnjudgedDrill struct {
	Seed      int64  `json:"seed"`
	Reason    string `json:"reason"`
	Broke     bool   `json:"broke,omitempty"`
	Directory string `json:"directory,omitempty"`
	// Settled: a second drill of its schedule had a verdict.
	Settled bool `json:"settled,omitempty"`
}

// SurvivedCrash is an exit of etcd that no fault explains, in a schedule that passed.
type SurvivedCrash struct {
	Seed      int64  `json:"seed"`
	Exit      string `json:"exit"`
	Directory string `json:"directory"`
}

// Open returns the drills whose schedules have no verdict.
func (s Search) Open() []UnjudgedDrill {
	return slices.DeleteFunc(slices.Clone(s.Unjudged), func(d UnjudgedDrill) bool { return d.Settled })
}

// Broke reports whether a schedule has no verdict because firedrill failed, or a shard is missing.
func (s Search) Broke() bool {
	return len(s.MissingShards) > 0 || slices.ContainsFunc(s.Open(), func(d UnjudgedDrill) bool { return d.Broke })
}

// maxCrashes is how many crashes a Search lists.
const maxCrashes = 5

// Add adds the counts and the findings of another search, and sets the verdict. A search passes only if it was not interrupted,
// and each of its schedules has passed.
func (s *Search) Add(other Search) {
	s.EtcdVersion = cmp.Or(s.EtcdVersion, other.EtcdVersion)
	s.VersionMismatch = cmp.Or(s.VersionMismatch, other.VersionMismatch)
	s.Took = max(s.Took, other.Took)
	s.Interrupted = s.Interrupted || other.Interrupted
	s.Held += other.Held
	s.Aged += other.Aged
	s.Overlaps += other.Overlaps
	for members, held := range other.Sizes {
		if s.Sizes == nil {
			s.Sizes = map[int]int{}
		}
		s.Sizes[members] += held
	}
	for _, k := range other.Kinds {
		s.addKind(k)
	}
	for _, crash := range other.Crashes {
		if len(s.Crashes) < maxCrashes && !slices.ContainsFunc(s.Crashes, func(c SurvivedCrash) bool { return c.Exit == crash.Exit }) {
			s.Crashes = append(s.Crashes, crash)
		}
	}
	s.Violations = append(s.Violations, other.Violations...)
	s.Others = append(s.Others, other.Others...)
	s.Unjudged = append(s.Unjudged, other.Unjudged...)
	s.MissingShards = append(s.MissingShards, other.MissingShards...)
	switch {
	case len(s.Violations) > 0:
		s.Verdict = harness.Violated
	case s.Held == 0 || s.Interrupted || len(s.Open()) > 0 || len(s.MissingShards) > 0:
		s.Verdict = harness.Inconclusive
	default:
		s.Verdict = harness.Held
	}
}

func (s *Search) addKind(k KindTally) {
	at := slices.IndexFunc(s.Kinds, func(known KindTally) bool { return known.Kind == k.Kind })
	if at < 0 {
		s.Kinds = append(s.Kinds, k)
		return
	}
	s.Kinds[at].Played += k.Played
	s.Kinds[at].TookEffect += k.TookEffect
	s.Kinds[at].Missed = cmp.Or(s.Kinds[at].Missed, k.Missed)
	if k.CannotRun == "" { // another machine could run it
		s.Kinds[at].CannotRun = ""
	}
}
