package reports

// PlanInputs identify what a run of a plan started from. `firedrill status` compares them with the plan and its files.
type PlanInputs struct {
	// Subject is the cluster or the location of the backups, relative to the plan.
	Subject string `json:"subject"`
	// Directory is that of the plan, relative to the working directory. Only a rehearsal has it.
	Directory string `json:"directory,omitempty"`
	// Checksums and Files are as in harness.Batch.
	Checksums map[string]string `json:"checksums,omitempty"`
	Files     map[string]string `json:"files,omitempty"`
}
