package harness

import (
	"encoding/json"
	"fmt"
	"time"
)

// Verdict is the conclusion from the evidence. The zero value is Inconclusive, because missing evidence is never a pass.
type Verdict uint8

// The verdicts.
const (
	Inconclusive Verdict = iota
	Held
	Violated
)

var verdictNames = [...]string{"inconclusive", "held", "violated"}

func (v Verdict) String() string { return verdictNames[v] }

// MarshalText prints the verdict as reports spell it.
func (v Verdict) MarshalText() ([]byte, error) { return []byte(v.String()), nil }

// UnmarshalText parses the output of MarshalText.
func (v *Verdict) UnmarshalText(text []byte) error {
	for i, name := range verdictNames {
		if name == string(text) {
			*v = Verdict(i)
			return nil
		}
	}
	return fmt.Errorf("verdict %q is not one of inconclusive, held, violated", text)
}

// FindingKind is the role of a finding in the verdict of the drill.
type FindingKind string

// The kinds of finding.
const (
	Premise FindingKind = "premise" // must have happened for the drill to mean anything: unmet gives Inconclusive
	Promise FindingKind = "promise" // must hold
	Hazard  FindingKind = "hazard"  // a weakness, measured and shown; a promise only with --strict, unless it is accepted
)

// Check is a pure function from evidence to a result. It uses no network, file or clock. Its exported fields are its
// parameters, which are stored with the evidence, so that it can be judged again.
type Check interface {
	// Name is stable and spelled-like-this; reports and controls use it.
	Name() string
	// Claim is the one sentence that Held affirms.
	Claim() string
	// Needs lists the trials without whose evidence the check is Inconclusive.
	Needs() []TrialSpec
	// Judge judges the evidence. If that is not enough, it returns the zero Verdict, and Detail says what is missing.
	Judge(*Evidence) Result
}

// Result is the result of one check.
type Result struct {
	Verdict   Verdict
	Detail    string   // one line for people: the observation
	Outcome   string   // the observed outcome, "" for none; see the check's constants
	Offending []string // Violated: the operations or members that show it, the first few
	Loss      *Loss    // by the checks that find a cut
}

// Outcomes of the checks that look for a consistent cut, if they are violated.
const (
	OlderBackup = "older-backup" // the data come from an older backup than the right one
	NewerBackup = "newer-backup" // they come from a backup from after the deletion
	TwoClusters = "two-clusters" // another cluster acknowledged writes after the new history began
)

// Finding is a result in its place in a drill.
type Finding struct {
	Check     string      `json:"check"`
	Kind      FindingKind `json:"kind"`
	Verdict   Verdict     `json:"verdict"`
	Claim     string      `json:"claim"`
	Detail    string      `json:"detail"`
	Outcome   string      `json:"outcome,omitempty"` // one word, if the check distinguishes several ways to hold or fail
	Offending []string    `json:"offending,omitempty"`
	Accepted  bool        `json:"accepted,omitempty"` // the user has accepted this hazard
}

// CountsAsPromise reports whether a finding is a promise, or a hazard of a strict drill that the user has not accepted.
func (f Finding) CountsAsPromise(strict bool) bool {
	if f.Kind == Hazard {
		return strict && !f.Accepted
	}
	return f.Kind == Promise
}

// Loss is the acknowledged writes that are gone.
type Loss struct {
	AckedWrites int64         // acknowledged, effective writes to the history that was replaced
	LostWrites  int64         // of these, gone
	LostSpan    time.Duration // from the first lost acknowledgement to the last
	BackTo      time.Duration // how long before the first fault the oldest of them was acknowledged; 0: after it
	Cut         int64         // the revision up to which everything is there; 0 where history was never replaced
	Bound       time.Duration // the longest LostSpan expected under a snapshot policy; 0: it was not judged by any
}

// StoredCheck is a check with its parameters, as evidence keeps it.
type StoredCheck struct {
	Kind   FindingKind     `json:"kind"`
	Name   string          `json:"check"`
	Params json.RawMessage `json:"params"`

	Accepted bool `json:"accepted,omitempty"` // the user has accepted this hazard
}

// Judge returns the verdict of a drill. It is Inconclusive if a premise does not hold, because violations are not the
// procedure's fault then. Else it is Violated if a promise is; else Inconclusive if a promise could not be judged, or
// the scenario has no promise; else Held. With strict, the hazards that are not accepted count as promises.
func Judge(findings []Finding, strict bool) Verdict {
	verdict, promises := Held, 0
	for _, f := range findings {
		if f.Kind == Premise && f.Verdict != Held {
			return Inconclusive
		}
	}
	for _, f := range findings {
		if !f.CountsAsPromise(strict) {
			continue
		}
		promises++
		if f.Verdict == Violated {
			return Violated
		}
		if f.Verdict == Inconclusive {
			verdict = Inconclusive
		}
	}
	if promises == 0 {
		return Inconclusive
	}
	return verdict
}
