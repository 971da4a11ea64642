package reports

// PlannedChecks are the names of the checks that a drill begins with.
type PlannedChecks struct {
	// Drills are the drills of a dry run that have these checks, by their numbers from 1.
	Drills   []int          `json:"drills"`
	Premises []string       `json:"premises"`
	Promises []string       `json:"promises"`
	Hazards  []string       `json:"hazards"`
	Notes    []string       `json:"notes,omitempty"`
	LeftOut  []LeftOutCheck `json:"left_out,omitempty"`
}

// LeftOutCheck is a check that other drills of the same scenario have.
type LeftOutCheck struct {
	Name   string `json:"name"`
	Reason string `json:"reason"`
}
