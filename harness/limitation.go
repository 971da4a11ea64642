package harness

// Limitation is a part of the user's setup that a drill could not reproduce. It makes a drill inconclusive that has not passed.
type Limitation struct {
	Reason string `json:"reason"` // a clause that follows "could not be tested, because"
	// Terms restricts it to a recovery in which the error of a failed command has one of these texts.
	Terms []string `json:"terms,omitempty"`
	// PreventsPass is true if it could hide a mistake, so that a drill which has passed is inconclusive too.
	PreventsPass bool `json:"prevents_pass,omitempty"`
}
