package harness

import "time"

// RevisionGap describes the revisions that a drill with applications writes between its last backup and the strike. They
// stand for the hours since last night's backup: a restore without a revision bump goes back by all of them.
type RevisionGap struct {
	From int64 `json:"from"`
	To   int64 `json:"to"`
	// Closed is when the drill's traffic brought a revision that had gone backwards up to To again; 0: that did not happen.
	Closed time.Duration `json:"closed_ns,omitempty"`
}
