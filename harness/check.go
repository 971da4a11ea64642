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

// String returns the verdict's value in JSON, CSV and metrics. Text for people uses [Verdict.Word].
func (v Verdict) String() string { return verdictNames[v] }

// Word returns the verdict as people read it: "passed", "failed" or "inconclusive".
func (v Verdict) Word() string {
	return [...]string{Inconclusive: "inconclusive", Held: "passed", Violated: "failed"}[v]
}

// MarshalText returns the result of String.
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
	Premise FindingKind = "premise" // a precondition of the drill; if it is not met, the verdict is Inconclusive
	Promise FindingKind = "promise" // a required check
	Hazard  FindingKind = "hazard"  // a weakness that is only reported; --strict makes it required, unless it is accepted
	Note    FindingKind = "note"    // a behaviour of etcd that no procedure can change; it never affects the verdict
)

// IsRisk reports whether findings of this kind are present or absent, rather than passed or failed.
func (k FindingKind) IsRisk() bool { return k == Hazard || k == Note }

// LeaseNote is the check that a drill reports as a Note if a scenario lists it among its hazards. Releases up to 38d1313f stored it
// as a Hazard, and their plans accept it.
const LeaseNote = "lease-terms-kept"

// SplitNotes separates the notes from the other hazards of a scenario.
func SplitNotes(checks []Check) (hazards, notes []Check) {
	for _, c := range checks {
		if c.Name() == LeaseNote {
			notes = append(notes, c)
		} else {
			hazards = append(hazards, c)
		}
	}
	return hazards, notes
}

// Check is a pure function from evidence to a result. It uses no network, file or clock. Its exported fields are its
// parameters, which are stored with the evidence, so that it can be evaluated again.
type Check interface {
	// Name returns the check's stable kebab-case identifier, by which reports and tests refer to it.
	Name() string
	// Claim returns the statement that is true if the check passes.
	Claim() string
	// Needs lists the post-recovery tests whose results the check requires. Without them, it is Inconclusive.
	Needs() []TrialSpec
	// Judge evaluates the evidence. If that is not enough, it returns the zero Verdict, and Detail says what is missing.
	Judge(*Evidence) Result
}

// Result is the result of one check.
type Result struct {
	Verdict   Verdict
	Detail    string   // one line for people: the observation
	Outcome   string   // the observed outcome, "" for none; see the check's constants
	Offending []string // the first few operations or members that show a violation
	Loss      *Loss    // set by the checks that measure data loss
}

// The outcomes of a failed check for data loss.
const (
	OlderBackup = "older-backup" // the data comes from an older backup than the right one
	NewerBackup = "newer-backup" // the data comes from a backup taken after the deletion
	TwoClusters = "two-clusters" // a second cluster acknowledged writes after the recovered cluster had started
)

// Finding is the result of a check, together with the check's name and its role in the drill.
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

// CountsAsPromise reports whether a finding is a required check, or a hazard of a strict drill that the user has not accepted.
func (f Finding) CountsAsPromise(strict bool) bool {
	if f.Kind == Hazard {
		return strict && !f.Accepted
	}
	return f.Kind == Promise
}

// Loss summarizes the acknowledged writes that the recovery lost.
type Loss struct {
	AckedWrites int64         // acknowledged writes that changed the original cluster's data
	LostWrites  int64         // how many of AckedWrites are lost
	LostSpan    time.Duration // from the first lost acknowledgement to the last
	BackTo      time.Duration // age of the oldest lost write at the first fault; 0 if it was acknowledged later
	Cut         int64         // the recovery point: the last revision preserved; 0 without a restore or forced restart
	Bound       time.Duration // the longest LostSpan that the snapshot policy allows; 0 without a policy
}

// StoredCheck is a check with its parameters, as evidence keeps it.
type StoredCheck struct {
	Kind   FindingKind     `json:"kind"`
	Name   string          `json:"check"`
	Params json.RawMessage `json:"params"`

	Accepted bool `json:"accepted,omitempty"` // the user has accepted this hazard
}

// Judge returns the verdict of a drill. If a precondition is not met, the verdict is Inconclusive, because failures then say
// nothing about the procedure. Otherwise it is Violated if a required check failed. It is Held only if the drill has required
// checks and all of them passed, and Inconclusive in the remaining cases.
// If strict is true, hazards that are not accepted count as required checks.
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
