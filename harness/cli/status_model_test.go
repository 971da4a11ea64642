package cli

import "fmt"

// modelBackup is the backup that a drill or a rehearsal has restored.
type modelBackup struct {
	packing, etcd, peerURL string
	hasAuth                bool
	mebibytes              int64
}

// modelRun is a completed run of one row.
type modelRun struct {
	inputs    string
	day       int
	seconds   int // its recovery time
	isBroken  bool
	isDeleted bool
	isRetried bool        // a later run of its row has no result
	backup    modelBackup // zero: the drill has restored none
	nodesEtcd string      // the minor version of the nodes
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

// deciding returns the newest run with today's inputs, or else the newest.
func (m *readinessModel) deciding(row string) (deciding *modelRun) {
	for _, run := range m.runs[row] {
		if deciding == nil || run.inputs == m.inputs(row) || deciding.inputs != m.inputs(row) {
			deciding = run
		}
	}
	return deciding
}

func (m *readinessModel) state(row string) string {
	switch deciding := m.deciding(row); {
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
	case deciding.isRetried:
		return "missing"
	}
	return "passed"
}

// isOfProduction reports whether the drill has restored a backup like the rehearsed one, and at least about as large,
// with the etcd of the nodes.
func (m *readinessModel) isOfProduction() bool {
	drilled, rehearsed := m.deciding("data-lost").backup, m.deciding("rehearsal").backup
	isAsLarge := rehearsed.mebibytes < 16 || drilled.mebibytes*5/4 >= rehearsed.mebibytes
	hasRestored := drilled != modelBackup{}
	hasNodesEtcd := drilled.etcd == m.deciding("data-lost").nodesEtcd
	drilled.mebibytes = rehearsed.mebibytes // all else must be equal
	return hasRestored && hasNodesEtcd && isAsLarge && drilled == rehearsed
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
	if code == exitHeld && !m.isOfProduction() {
		return "NOT PROVEN", exitInconclusive
	}
	return word, code
}
