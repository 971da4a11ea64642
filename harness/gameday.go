package harness

import (
	"cmp"
	"time"
)

// GameDayRecord records people's actions in a drill that they recovered themselves. Their commands are in Steps. Offsets
// include pauses; 0 stands for a moment that did not come.
type GameDayRecord struct {
	// Surprise: the scenario was kept secret.
	Surprise bool          `json:"surprise,omitempty"`
	Shells   []ShellRecord `json:"shells"` // in the order in which they were opened
	// FalseAlarms are the reports of a disaster that came before the strike. They got the same reply as a correct one.
	FalseAlarms []Deed        `json:"false_alarms,omitempty"`
	Alarm       time.Duration `json:"alarm_ns,omitempty"` // the wall's alarm rang: service was seen to be lost
	Noticed     Deed          `json:"noticed"`            // the team's report of the disaster, or else its first reaction
	Decided     Deed          `json:"decided"`            // the first command that changed the cluster
	Ended       Deed          `json:"ended"`              // somebody said that it is done, or stopped it
	// Left: the team said that it leaves the cluster as it is, because there is nothing to recover, or nothing may be
	// touched.
	Left bool `json:"left,omitempty"`
	// Stopped: why the facilitator ended the game day before the team did.
	Stopped    string        `json:"stopped,omitempty"`
	Pauses     []PauseRecord `json:"pauses"`
	Hints      []HintRecord  `json:"hints"`
	WrongMoves []WrongMove   `json:"wrong_moves"`
	// GivenUp is data that was destroyed in a scenario whose recovery restores a backup and gives up everything else. That is
	// not a mistake.
	GivenUp []WrongMove `json:"given_up,omitempty"`

	// The remaining fields are absent in evidence of older versions.

	Summary     string       `json:"summary,omitempty"` // of a disaster; absent for a documented scenario
	Symptom     string       `json:"symptom,omitempty"` // the reason for the alarm
	Checkpoints []Checkpoint `json:"checkpoints,omitempty"`
}

// Checkpoint is a state of the cluster during a team's recovery. It lets the debrief explain a mistake that the team corrected
// before the end. No check reads it.
type Checkpoint struct {
	// From and To are the beginnings of the first and the last poll that found this state.
	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"`

	// These fields correspond to After, Site, Peerings and FlawedCertificates of Evidence.
	Members            []MemberView        `json:"members,omitempty"`
	Site               []SiteHost          `json:"site,omitempty"`
	Peerings           []Peering           `json:"peerings,omitempty"`
	FlawedCertificates []FlawedCertificate `json:"flawed_certificates,omitempty"`
}

// Deed is something that a person did. The zero value: nobody did.
type Deed struct {
	By string        `json:"by,omitempty"`
	At time.Duration `json:"at_ns,omitempty"`
	// Command and Host are the typed command and its host. Both are absent for a button, and in evidence of older versions.
	Command string `json:"command,omitempty"`
	Host    string `json:"host,omitempty"`
}

// ShellRecord is one shell of the team.
type ShellRecord struct {
	Name   string        `json:"name"` // no other shell of the game day has it
	Opened time.Duration `json:"opened_ns"`
	Closed time.Duration `json:"closed_ns,omitempty"` // 0: it was open in the end
}

// PauseRecord is a pause of the game day: no command was run, and the team's clock stopped. The cluster and its clients
// went on.
type PauseRecord struct {
	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns,omitempty"` // 0: it ended with the game day
}

// HintRecord is a hint that the facilitator gave to the team.
type HintRecord struct {
	At   time.Duration `json:"at_ns"`
	Text string        `json:"text"`
}

// WrongMove is the loss of data that were still needed and of which there was no other copy. It is seen on the host,
// whatever was typed.
type WrongMove struct {
	At   time.Duration `json:"at_ns"`
	Step int           `json:"step"` // the StepRecord's number of the call that had ended when it was seen
	By   string        `json:"by"`   // "ann or bob" where it may have been either
	Host string        `json:"host"`
	Text string        `json:"text"` // the loss, for people
	// During are the numbers of all commands that ran on the host since its data were last seen there, Step among them,
	// if there was more than one.
	During []int `json:"during,omitempty"`
}

// Steps returns the numbers of the commands of which one destroyed the data.
func (w WrongMove) Steps() []int {
	if len(w.During) > 0 {
		return w.During
	}
	return []int{w.Step}
}

// Paused returns how long the game day was paused between two offsets.
func (g *GameDayRecord) Paused(from, to time.Duration) (total time.Duration) {
	for _, p := range g.Pauses {
		end := cmp.Or(p.To, g.Ended.At, to)
		total += max(0, min(end, to)-max(p.From, from))
	}
	return total
}
