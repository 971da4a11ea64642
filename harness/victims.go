package harness

// Victims is one possible set of hosts that a disaster affects.
type Victims struct {
	Hosts    []string `json:"hosts"`
	Survivor string   `json:"survivor,omitempty"` // a host with the newest data; empty if all hosts are affected equally
	// Subject and Predicate form a label for this set: "m3" and "is lost", or "m1" and "survives". They are empty if the
	// disaster has only one possible set.
	Subject   string `json:"subject,omitempty"`
	Predicate string `json:"predicate,omitempty"`
}

// String returns the subject and the predicate, as in "m3 is lost", or "" if the disaster has only one possible set.
func (v Victims) String() string {
	if v.Subject == "" {
		return ""
	}
	return v.Subject + " " + v.Predicate
}

// VictimsRecord has the victims of a drill.
type VictimsRecord struct {
	Victims
	Choices int    `json:"choices"`          // the number of possible sets of victims
	Varied  bool   `json:"varied,omitempty"` // the command runs one drill for each of those sets
	Leader  string `json:"leader,omitempty"` // the leader's host before the fault; "" if it was not seen
}

// WithVictims returns a copy of the scenario whose faults affect the hosts in v. v is an element of Scenario.Choices, or the
// zero value for the scenario's default hosts.
func (s Scenario) WithVictims(v Victims) Scenario {
	s.Victims = v
	if s.Sized != nil {
		s.Sized(&s, s.Given.Members)
	}
	return s
}
