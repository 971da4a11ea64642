package diagnosis

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// testDataRejected detects a runbook that stops at its own test of the data, which the drill's generated keys may be unable to pass.
func testDataRejected(d *drill) *mistake {
	if !d.hasGeneratedData() || !d.stoppedAtGuard() {
		return nil
	}

	const remedy = "If your own data passes this test, run the drill with --preload-from and one of your snapshots."
	if read := d.rejectedRead(); read != nil {
		return &mistake{"The runbook stopped after it looked for keys. The drill's data is intact, but it is generated, and may lack your keys.", remedy, read}
	}
	if d.Complication == nil && len(d.FilledDisks) == 0 && d.comparedSize() {
		return &mistake{"The runbook stopped at a test of a size. The drill's generated data may be too small for it.", remedy, d.failure.line}
	}
	return nil
}

// hasGeneratedData reports whether the drill ran without --preload-from, and could run with it.
func (d *drill) hasGeneratedData() bool {
	return d.Inputs != nil && !d.Inputs.OwnSnapshot && len(d.Nodes) == 0
}

// filters are the programs and Ansible modules with which a runbook evaluates an output.
var filters = strings.Fields("grep egrep jq wc awk sed cut head tail tr assert set_fact debug")

func evaluates(l *line) bool {
	return does(harness.ActionIdle, harness.ActionExit)(l) || (slices.Contains(filters, l.Program) && !edits(l))
}

func readsKeys(l *line) bool { return l.Program == "etcdctl" && l.Subcommand == "get" }

// stoppedAtGuard reports whether the runbook ended at a test, and not because a command failed at its work.
func (d *drill) stoppedAtGuard() bool {
	if d.failure == nil || d.Procedure.TimedOut {
		return false
	}
	if l := d.failure.line; l.Program != "" && failed(l) && !either(evaluates, readsKeys)(l) {
		return false
	}
	works := func(c harness.StepCall) bool { return !either(evaluates, readsKeys, readsSize)(&line{StepCall: c}) }
	return !slices.ContainsFunc(d.FailureCalls, works)
}

func readsSize(l *line) bool { return l.Program == "stat" || l.Subcommand == "snapshot status" }

// rejectedRead returns the runbook's last command, if it read keys from a cluster whose data is intact; or nil.
func (d *drill) rejectedRead() *line {
	l := d.lastBeforeFailure(not(evaluates))
	if l == nil || !readsKeys(l) || toolError.MatchString(printed(l.step)) {
		return nil
	}
	if !d.passed("dataset-intact") || d.violated(broken) != nil {
		return nil
	}
	return l
}

// The parts of a test of a backup's size or number of keys, in a script or a playbook. A test of free space looks similar.
var (
	measuresSize   = lazyregexp.New(`\bstat\b.*%[sz]|\bwc -c|\.stat\.size|total(Key|Size)`)
	measuresSpace  = lazyregexp.New(`(?i)\bdf\b|avail|free|space`)
	comparesNumber = lazyregexp.New(` -[lg][te] |\(\(.*[<>]| [<>]=? \d`)
)

// guardLines is the length of a test that measures, prints, compares, complains and exits.
const guardLines = 5

// comparedSize reports whether the lines up to the failure measure a size and compare it. It reads the source, because a test on the
// workstation is not a step.
func (d *drill) comparedSize() bool {
	at := d.locate(d.failure.line)
	file := harness.ParsePlace(at.Place).Innermost().File
	source := lists.Find(d.RunbookFile.Sources, func(s harness.RunbookSource) bool { return s.Name == file })
	if source == nil || notThere.MatchString(d.failure.output) {
		return false
	}

	lines := strings.Split(source.Text, "\n")
	end := at.Line
	if d.failure.step.Kind == harness.StepTask { // its location is its first line
		end += guardLines - 1
	}
	var guard strings.Builder
	for i, text := range lines {
		if end-guardLines <= i && i < end {
			code, _, _ := strings.Cut(" "+text, " #")
			guard.WriteString(code + "\n")
		}
	}
	text := guard.String()
	return measuresSize.MatchString(text) && comparesNumber.MatchString(text) && !measuresSpace.MatchString(text)
}
