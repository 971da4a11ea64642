package harness

import "time"

// RunbookRecord has the facts about a manual recovery in system containers, beside its steps.
type RunbookRecord struct {
	Notes    []RunbookNote `json:"notes,omitempty"`
	Omitted  []PagePart    `json:"omitted,omitempty"`   // the parts of a Markdown runbook that did not run
	StandIns []PagePart    `json:"stand_ins,omitempty"` // the substitute commands from `run:` annotations
	Lacks    []Lack        `json:"lacks,omitempty"`     // absent in evidence of older versions

	Tolerated []PagePart `json:"tolerated,omitempty"` // the lines that failed without stopping the Markdown runbook
	Repeated  []PagePart `json:"repeated,omitempty"`  // the lines that were run several times

	Times []LineTime `json:"times,omitempty"` // in the order in which the lines first ran; absent in evidence of older versions
	// Periods says when each line of Times ran, by the same index. It is absent in evidence of older versions.
	Periods [][]Period `json:"periods,omitempty"`
	// Recording says when a part of the runbook may have waited for the drill to record it. The periods do not overlap, and Times
	// excludes them. It is absent in evidence of older versions.
	Recording []Period `json:"recording,omitempty"`

	// NetworkBytes is what the workstation and the hosts received while the runbook ran. It is 0 if it was not measured.
	NetworkBytes int64 `json:"network_bytes,omitempty"`
}

// LineTime is the time that a runbook spent in one line or task.
type LineTime struct {
	Place   string        `json:"place"`
	Command string        `json:"command"`
	Took    time.Duration `json:"took_ns"`         // the total of all executions; parallel executions on several hosts count once
	Sleep   string        `json:"sleep,omitempty"` // its fixed sleep, such as "sleep 30"
}

// Period is the time between two offsets of a drill.
type Period struct {
	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"`
}

// RunbookFile is the file of a runbook in system containers.
type RunbookFile struct {
	Path          string         `json:"path"`                 // StepRecord.Place is relative to this file's directory, or to the project's root
	InProject     string         `json:"in_project,omitempty"` // its path from that root; "" if it ran from its own directory
	HereDocuments []HereDocument `json:"here_documents,omitempty"`
	Continued     []int          `json:"continued_lines,omitempty"` // the lines that end in a backslash
	// Sources has the runbook, and then the other files of its project in which something ran. Absent in evidence of older
	// versions.
	Sources []RunbookSource `json:"sources,omitempty"`
}

// RunbookSource is the text of a file of a runbook, with passwords masked. Each line keeps its number.
type RunbookSource struct {
	Name string `json:"name"` // the file name as it appears in StepRecord.Place
	Text string `json:"text"`
	Cut  bool   `json:"cut,omitempty"` // Text is truncated
}

// HereDocument says at which line of a runbook the input of a command begins. If both lines are the same, the command
// has a quoted argument of several lines instead.
type HereDocument struct {
	Command int `json:"command_line"` // the command's first line
	Input   int `json:"input_line"`
}

// RunbookNote is a mistake that an exit status may hide, such as a subcommand that etcdctl no longer has.
type RunbookNote struct {
	Text  string   `json:"text"`
	Place string   `json:"place,omitempty"` // where it first happened
	Hosts []string `json:"hosts,omitempty"` // none: on the workstation
}

// PagePart is a part of a Markdown runbook: a code block, a line, or a step that is described in prose.
type PagePart struct {
	Place  string `json:"place"`
	Text   string `json:"text"`
	Reason string `json:"reason,omitempty"` // why it is listed
	Host   string `json:"host,omitempty"`   // on which it failed or was repeated; "" means the workstation
}
