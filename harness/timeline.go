package harness

import "time"

// Event is one line of a drill's timeline, as people see it during the drill and as timeline.jsonl stores it.
type Event struct {
	At   time.Duration `json:"at_ns"` // time since the start of the drill
	Kind EventKind     `json:"kind"`
	Host string        `json:"host,omitempty"`
	Text string        `json:"text"`
	// Serving says whether etcd acknowledges linearizable writes; nil before traffic began and after it ended.
	Serving *bool `json:"serving,omitempty"`
	// Routine marks events that occur in every successful drill. They are shown only with --verbose, unless they are phase
	// events.
	Routine bool `json:"routine,omitempty"`
	// Crash is true if the host's etcd exited with a status other than 0.
	Crash bool `json:"crash,omitempty"`
	// Display replaces Host and Text where people read the event, because it has the user's own host names. It is empty if
	// the hosts have no other names.
	Display string `json:"-"`
	// NoQuotation is true if the text after the first colon is firedrill's own, and not a command or its output.
	NoQuotation bool `json:"-"`
}

// EventKind is the category of an Event.
type EventKind string

// The kinds of event.
const (
	DrillEvent      EventKind = "drill"   // the drill itself: provisioned, settled, collected, …
	PhaseEvent      EventKind = "phase"   // a main phase of the drill begins, or a long one goes on
	HostLine        EventKind = "host"    // a HostEvent
	BackupEvent     EventKind = "backup"  // the backup job
	FaultEvent      EventKind = "fault"   // the fault
	StepEvent       EventKind = "step"    // a step begins or ends
	RunbookEvent    EventKind = "runbook" // a line that a user's own runbook printed
	TeamEvent       EventKind = "team"    // a public event of a game day: an arrival, a hint, a pause, its end
	ServiceEvent    EventKind = "service" // service lost, service restored
	TrialEvent      EventKind = "trial"
	KubernetesEvent EventKind = "kube"    // the control plane on the cluster
	WarningEvent    EventKind = "warning" // unreliable timing, or another problem with the machine

	ApplicationEvent EventKind = "app" // the result of an application's health check changed
)
