package reports

// PlanReview is the result of statically checking a cluster and a runbook before a drill in system containers.
type PlanReview struct {
	Summary   []PlanFact    `json:"summary,omitempty"` // a short summary of the plan
	Warnings  []PlanWarning `json:"warnings,omitempty"`
	Unchecked []string      `json:"not_checked,omitempty"` // each with its reason
	Proposal  *PlanProposal `json:"proposal,omitempty"`    // only for a Markdown runbook
}

// PlanProposal has the flags that a Markdown runbook still needs. FILL_IN is a placeholder for a value that only the user
// knows.
type PlanProposal struct {
	Flags    []PlanFlag `json:"flags,omitempty"`
	Required bool       `json:"required,omitempty"` // the runbook cannot run without these flags
	Command  string     `json:"command,omitempty"`  // the user's command with these flags; absent for the drills of a plan
}

// PlanFlag is a flag of `firedrill run`.
type PlanFlag struct {
	Name  string `json:"name"`            // without dashes
	Value string `json:"value,omitempty"` // absent: it is a switch
}

// PlanWarning is a problem of the setup that would stop a drill, or change what it tests.
type PlanWarning struct {
	Kind    string     `json:"kind"`    // such as engine, obstacle, cluster-flag, image or mark
	Problem string     `json:"problem"` // the beginning of a sentence, which the items complete
	Items   []PlanItem `json:"items"`
	Hint    string     `json:"hint,omitempty"`
}

// PlanItem is a file, an image, a flag or a message that a warning names.
type PlanItem struct {
	Name   string   `json:"name"`
	Places []string `json:"places,omitempty"` // as in "restore.sh:12"
}
