package doctor

import "github.com/etcd-firedrill/firedrill/harness/text/hint"

// State says whether a kind of drill can start.
type State string

// The states.
const (
	Ready   State = "ready"   // the preflight checks pass
	Blocked State = "blocked" // a drill would be refused
	Untried State = "untried" // unknown without pulling, building, booting a host or contacting a cluster
)

// Result is the output of `firedrill doctor`.
type Result struct {
	Runtime string `json:"runtime"`          // the runtime that a drill would use
	Reason  string `json:"reason,omitempty"` // why Runtime was chosen; empty if the user chose it
	State   State  `json:"state"`            // the state of Runtime, or Blocked with BlockedPlan
	Kinds   []Kind `json:"kinds"`

	BlockedPlan string `json:"blocked_plan,omitempty"` // the plan in the working directory, if its drills cannot start
}

// Kind is a kind of drill, with its finding.
type Kind struct {
	Name  string `json:"name"`
	title string
	Finding
}

// Finding is the outcome of a check.
type Finding struct {
	State  State    `json:"state"`
	Detail string   `json:"detail"`
	Hints  []string `json:"hints,omitempty"`
}

func ready(detail string) Finding { return Finding{State: Ready, Detail: detail} }

func untried(detail, advice string) Finding {
	return Finding{State: Untried, Detail: detail, Hints: []string{advice}}
}

// fromError returns a finding with the text and the hints of an error.
func fromError(state State, err error) Finding {
	detail, rest := hint.Cut(err.Error())
	f := Finding{State: state, Detail: detail}
	for rest != "" {
		var advice string
		advice, rest = hint.Cut(rest)
		f.Hints = append(f.Hints, advice)
	}
	return f
}

// on combines the finding for a feature with the finding for the hosts that it runs on, and returns the worse of the two.
func (f Finding) on(hosts Finding) Finding {
	if f.State == Blocked || hosts.State == Ready || f.State == hosts.State {
		return f
	}
	return hosts
}
