package main

import "fmt"

// modelRun is a completed run of one row.
type modelRun struct {
	inputs    string
	day       int
	seconds   int // its recovery time
	isBroken  bool
	isDeleted bool
	dir       string
}

// readinessModel is the whole rule of status, for a plan with two drills and a rehearsal.
type readinessModel struct {
	day, maxAge, rto int
	versions         map[string]int         // of the files, and of the key rate
	runs             map[string][]*modelRun // by row, the oldest first
}

var modelRows = []string{"data-lost", "quota-exceeded", "rehearsal"}

// inputs returns what the result of a row depends on today.
func (m *readinessModel) inputs(row string) string {
	if row == "rehearsal" {
		return ""
	}
	return fmt.Sprint(m.versions["runbooks/"+row+".sh"], m.versions["runbooks/site.conf"], m.versions["cluster/cluster.yaml"], m.versions["rate"])
}

func (m *readinessModel) state(row string) string {
	var deciding *modelRun // the newest with today's inputs, or else the newest
	for _, run := range m.runs[row] {
		if deciding == nil || run.inputs == m.inputs(row) || deciding.inputs != m.inputs(row) {
			deciding = run
		}
	}
	switch {
	case deciding == nil:
		return "never run"
	case deciding.isDeleted:
		return "missing"
	case deciding.isBroken, deciding.seconds > m.rto:
		return "failed"
	case deciding.inputs != m.inputs(row):
		return "changed since"
	case m.day-deciding.day >= m.maxAge:
		return "expired"
	}
	return "passed"
}

func (m *readinessModel) answer() (word string, code int) {
	word, code = "READY", exitHeld
	for _, row := range modelRows {
		if state := m.state(row); state == "failed" {
			return "NOT READY", exitViolated
		} else if state != "passed" {
			word, code = "NOT PROVEN", exitInconclusive
		}
	}
	return word, code
}
