package harness

import "time"

// RevisionGap describes the revisions that a drill with applications writes between its last backup and the fault. They stand
// for the hours since last night's backup: a restore without a revision bump goes back by all of them.
type RevisionGap struct {
	From int64 `json:"from"`
	To   int64 `json:"to"`
	// Closed is when the drill's own writes brought the restored cluster's revision back up to To, or 0 if that did not happen.
	Closed time.Duration `json:"closed_ns,omitempty"`
}
