package harness

import "time"

// ApplicationRecord holds the health check results of an application that is declared in cluster.yaml.
type ApplicationRecord struct {
	Name   string `json:"name"`
	Prefix string `json:"prefix"` // the prefix of the application's keys
	Host   string `json:"host"`   // the user's name of the host that runs the check
	// States holds the first result, and each later result in which the status, or the output of a passing check, changed.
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
	// AfterRevisionAdvanced is used only to diagnose a failure at AfterRecovery. The drill advances the revision past the
	// RevisionGap, and checks the application again.
	AfterRevisionAdvanced ApplicationStage = "after-revision-advanced"
	AfterPowerCuts        ApplicationStage = "after-power-cuts"
)

// ForeignKeys describes the keys that belong neither to the drill nor to a declared application.
type ForeignKeys struct {
	Keys     int      `json:"keys"`
	Prefixes []string `json:"prefixes"` // the first few, such as "/service/"
}
