package harness

import "time"

// ApplicationRecord has the results of the check of an application that cluster.yaml declares.
type ApplicationRecord struct {
	Name   string `json:"name"`
	Prefix string `json:"prefix"` // of its keys
	Host   string `json:"host"`   // the user's name of the host that runs the check
	// States has the first result, and each result with another status or with another output of a passing check.
	States []ApplicationState `json:"states"`
	// Waits has the drill's waits for the application, in order.
	Waits []ApplicationWait `json:"waits"`
}

// Wait returns the last wait of a stage, or nil.
func (r ApplicationRecord) Wait(stage ApplicationStage) (last *ApplicationWait) {
	for _, w := range r.Waits {
		if w.Stage == stage {
			last = &w
		}
	}
	return last
}

// ApplicationState is one result of an application's check.
type ApplicationState struct {
	At     time.Duration     `json:"at_ns"` // the end of a check that passed, and the start of any other
	Status ApplicationStatus `json:"status"`
	Text   string            `json:"text,omitempty"` // the output of a check that passed, or else the problem
}

// ApplicationStatus says whether an application works.
type ApplicationStatus string

// The statuses of an application.
const (
	ApplicationUp     ApplicationStatus = "up"
	ApplicationDown   ApplicationStatus = "down"
	ApplicationUnseen ApplicationStatus = "unseen" // for example, because the check's host was off
)

// ApplicationWait is one wait until an application works. Status and Text are its result, as in ApplicationState.
type ApplicationWait struct {
	Stage  ApplicationStage  `json:"stage"`
	From   time.Duration     `json:"from_ns"`
	Until  time.Duration     `json:"until_ns"`
	Status ApplicationStatus `json:"status"`
	Text   string            `json:"text,omitempty"`
}

// ApplicationStage is a moment at which an application must work.
type ApplicationStage string

// The stages, in the order of a drill.
const (
	BeforeStrike  ApplicationStage = "before-strike"
	AfterRecovery ApplicationStage = "after-recovery"
	// AfterRevisionAdvanced only finds the cause of a failure after the recovery: the drill has closed the RevisionGap.
	AfterRevisionAdvanced ApplicationStage = "after-revision-advanced"
	AfterPowerCuts        ApplicationStage = "after-power-cuts"
)

// ForeignKeys describes the keys that belong neither to the drill nor to a declared application.
type ForeignKeys struct {
	Keys     int      `json:"keys"`
	Prefixes []string `json:"prefixes"` // the first few, such as "/service/"
}
