package harness

// StepKind says what a step is.
type StepKind string

// The kinds of step.
const (
	StepDocumented StepKind = "documented" // a step of the scenario's own procedure
	StepRunbook    StepKind = "runbook"    // a runbook or a game day as a whole. Its parts are steps of their own
	StepBlock      StepKind = "block"      // a code block of a Markdown runbook. Its commands are separate steps
	StepCommand    StepKind = "command"    // a command in a script or Markdown runbook, a command run through ssh, or a typed line
	StepTask       StepKind = "task"       // a task of Ansible
	StepOperation  StepKind = "operation"  // one of firedrill's commands for hosts, such as `firedrill host exec`
)

// StepOutcome says how a step ended.
type StepOutcome string

// The outcomes of steps. Only a task can be unchanged, ignored or skipped.
const (
	StepSucceeded  StepOutcome = "succeeded"
	StepUnchanged  StepOutcome = "unchanged" // it succeeded, and reported no change
	StepFailed     StepOutcome = "failed"
	StepIgnored    StepOutcome = "ignored" // it failed, and the playbook ignores that
	StepSkipped    StepOutcome = "skipped"
	StepUnfinished StepOutcome = "unfinished" // it was not run to its end: StepRecord.Error says why
)

// StepCall is one call of a program in a step's command, or in the script on its standard input. Wrappers such as sudo,
// timeout and `sh -c` are removed. The calls are read from the text, so a call in a branch may not have run.
type StepCall struct {
	// Step and Host are the Number and the Host of its StepRecord. A command behind ssh is a step of its own.
	Step int    `json:"step"`
	Host string `json:"host,omitempty"`
	// Place is the file and line of the call, if it is in a here-document or a multi-line script. Otherwise it is the step's
	// Place.
	Place string `json:"place,omitempty"`
	// Text is the call with its wrappers and redirections, on one line.
	Text       string `json:"text"`
	Program    string `json:"program,omitempty"`    // the base name, or the module of an Ansible task without a command
	Subcommand string `json:"subcommand,omitempty"` // such as "member add" or "start"
	// Args are all arguments, without quotes. A variable or a substitution whose value was not seen keeps its text.
	Args []string `json:"args,omitempty"`
	// Operands are the arguments after the subcommand that are not flags. The separate value of a flag counts as one.
	Operands []string   `json:"operands,omitempty"`
	User     string     `json:"user,omitempty"`   // "" means the user of the step
	Docker   bool       `json:"docker,omitempty"` // it calls Docker or Compose, or runs in their container
	Writes   []string   `json:"writes,omitempty"` // the files that it writes by a redirection, or as tee does
	Input    string     `json:"input,omitempty"`  // its here-document, if that is not a script
	Action   CallAction `json:"action"`
}

// CallAction says what a call does.
type CallAction string

// The actions of calls. Those up to ActionQuery change nothing, unless the call has Writes.
const (
	ActionIdle  CallAction = "idle"  // it prints, counts, assigns, tests a value or sleeps
	ActionExit  CallAction = "exit"  // exit and return
	ActionRead  CallAction = "read"  // any other read-only call
	ActionQuery CallAction = "query" // it asks for the state of etcd, of a unit or of a process

	ActionStart   CallAction = "start"
	ActionRestart CallAction = "restart"
	ActionStop    CallAction = "stop" // also a kill
	ActionEnable  CallAction = "enable"
	ActionDisable CallAction = "disable"
	ActionRunEtcd CallAction = "run-etcd" // it starts etcd without a supervisor

	ActionRemove CallAction = "remove" // it removes files
	ActionMove   CallAction = "move"
	ActionCopy   CallAction = "copy"  // also a download, and packing or unpacking
	ActionEdit   CallAction = "edit"  // it edits a file in place
	ActionWrite  CallAction = "write" // it writes a file, as tee does
	ActionChown  CallAction = "chown"
	ActionChmod  CallAction = "chmod"

	ActionCertify  CallAction = "certify" // it makes a key or a certificate
	ActionFirewall CallAction = "change-firewall"
	ActionChange   CallAction = "change" // any other change, and every program that is not known
)
