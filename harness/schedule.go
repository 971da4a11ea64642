package harness

import (
	"fmt"
	"strings"
	"time"
)

// Schedule is a sequence of faults and operations that etcd is designed to survive. A drill runs it instead of a disaster and a
// recovery, and then repairs all faults.
type Schedule struct {
	Seed    int64 // the random seed for the clients' traffic
	Members int
	Events  []ScheduleEvent
	// Aged makes the members begin with a Raft snapshot, a truncated log and a compacted history. Otherwise the cluster is new.
	Aged bool
}

// String returns the text of the schedule's file.
func (s Schedule) String() string {
	head := fmt.Sprintf("# A schedule for `firedrill chaos --replay`.\nseed: %d\nmembers: %d\n", s.Seed, s.Members)
	if s.Aged {
		head += "aged: true\n"
	}
	return strings.Join(append([]string{head + "events:"}, s.Lines()...), "\n  - ") + "\n"
}

// Lines returns the text of each event.
func (s Schedule) Lines() (lines []string) {
	for _, e := range s.Events {
		lines = append(lines, e.String())
	}
	return lines
}

// ScheduleEvent is one fault, operation or repair.
type ScheduleEvent struct {
	Kind string // such as "power-off" or "defragment"
	Host string // empty if Kind does not apply to a host
	// For is the time until a fault is repaired; 0 means it lasts until an event repairs its host.
	For time.Duration
	// After is the pause since the end of the previous event.
	After time.Duration
	// Meanwhile injects the fault while the previous operation is still running. After then counts from the start of that
	// operation.
	Meanwhile bool
}

// String returns the event as a schedule's file has it, such as "meanwhile power-off m1 for 1s after 20ms".
func (e ScheduleEvent) String() string {
	text := e.Kind
	if e.Meanwhile {
		text = "meanwhile " + text
	}
	if e.Host != "" {
		text += " " + e.Host
	}
	if e.For != 0 {
		text += " for " + e.For.String()
	}
	if e.After != 0 {
		text += " after " + e.After.String()
	}
	return text
}

// ScheduleRecord describes how a schedule ran.
type ScheduleRecord struct {
	Planned int           `json:"planned"` // number of events
	Played  []PlayedEvent `json:"played,omitempty"`
	// Unfinished says why the later events were not played, or why the cluster could not be repaired.
	Unfinished string `json:"unfinished,omitempty"`
	// Crashes holds the distinct error messages of etcd exits that no injected fault explains.
	Crashes []string `json:"crashes,omitempty"`
	// Aged is true if the schedule began on an aged cluster.
	Aged bool `json:"aged,omitempty"`
}

// PlayedEvent is an event with its outcome.
type PlayedEvent struct {
	Event string `json:"event"`
	Kind  string `json:"kind"`
	// Missed says why it had no effect, or was cut short; "" means it took effect.
	Missed string `json:"missed,omitempty"`
	// Overlapped is true if the fault began before the previous operation had ended.
	Overlapped bool `json:"overlapped,omitempty"`
	// Stalled is true if the event did not finish, and so ended the schedule.
	Stalled bool `json:"stalled,omitempty"`
}

// TookEffect counts the events that took effect.
func (r ScheduleRecord) TookEffect() (events int) {
	for _, e := range r.Played {
		if e.Missed == "" {
			events++
		}
	}
	return events
}
