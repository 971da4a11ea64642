package scenarios_test

import (
	"path"
	"regexp"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
)

// wordingCases are pairs of scripts that differ only in a comment or a message.
func wordingCases() (cases []drillCase) {
	for _, runbook := range []string{"comment-plain.sh", "comment-dollar.sh"} {
		cases = append(cases, wordingCase(runbook, "--on m1 --complication backup-damaged").expecting(func(report reports.Report) {
			expectHeld(report)
			Expect(evidenceOf(GinkgoT(), report).Steps).To(ContainElement(And(
				HaveField("Command", HavePrefix("etcdutl snapshot restore")),
				HaveField("Outcome", harness.StepFailed),
				HaveField("Output.ExitCode", Not(BeZero())),
			)))
		}))
	}
	for _, runbook := range []string{"capital-lower.sh", "capital-upper.sh"} {
		cases = append(cases, wordingCase(runbook, "").expecting(func(report reports.Report) {
			expectVerdict(report, harness.Violated)
			Expect(report.Lacks).To(ConsistOf(And(HaveField("Name", "sendmail"), HaveField("Fatal", false))))
		}))
	}
	for _, files := range []string{"says-disk-full", "says-no-space"} {
		job := jobDrill{files: files, disaster: "data-lost", flags: "--rate 40"}
		c := drillCase{kind: "wording", name: "job " + files, scenario: named(job.disaster), on: []place{onRealHosts}, run: job.run}
		cases = append(cases, c.expecting(func(report reports.Report) {
			expectVerdict(report, harness.Violated)
			Expect(report.Cause).To(HaveField("ID", "backup-job-fails"))
		}))
	}
	return cases
}

func wordingCase(runbook, flags string) drillCase {
	c := realDrill{
		name: runbook, scenario: "data-lost", cluster: "systemd", runbook: "../../../scenarios/testdata/wording/" + runbook,
		flags: "--members 1 --rate 40 " + flags,
	}.asCase()
	c.kind = "wording"
	return c
}

// misleadingWords would change a result if they were a command or its output.
const misleadingWords = "Error: no space left on device; ERROR: aws: command not found; No such file; timed out; don't " +
	"etcdutl snapshot restore, etcdctl member add, member remove, systemctl start, stop, chown, mv or rm || true"

var variableName = regexp.MustCompile(`\b[A-Z][A-Z0-9_]+\b`)

// expectCommentsToChangeNothing judges a drill again, with comments in its shell scripts.
func expectCommentsToChangeNothing(report reports.Report) {
	if !slices.ContainsFunc(report.Sources, func(s reports.Source) bool { return isShellScript(s.Name, s.Text) }) {
		return
	}
	ev := evidenceOf(GinkgoT(), report)
	for i, source := range ev.RunbookFile.Sources {
		if isShellScript(source.Name, source.Text) {
			ev.RunbookFile.Sources[i].Text = withComments(source.Text)
		}
	}
	if trace := ev.RunbookTrace; trace != nil {
		for i, s := range trace.Sightings {
			trace.Sightings[i].Source = withComments(s.Source)
		}
	}

	commented, err := drill.Judge(ev)
	Expect(err).NotTo(HaveOccurred())
	expectVerdict(commented, report.Verdict)
	Expect(commented.Cause).To(Equal(report.Cause), "the cause with comments")
}

var shellInterpreter = regexp.MustCompile(`^#!.*\b(ba|da)?sh\b`)

func isShellScript(name, text string) bool {
	return path.Ext(name) == ".sh" || shellInterpreter.MatchString(text)
}

// withComments appends a comment to a script, and to each line that ends with a simple command. All lines keep their numbers.
func withComments(script string) string {
	comment := " # " + misleadingWords
	for _, name := range slices.Compact(slices.Sorted(slices.Values(variableName.FindAllString(script, -1)))) {
		comment += " $" + name
	}

	lines := strings.Split(script, "\n")
	if file, err := syntax.NewParser().Parse(strings.NewReader(script), ""); err == nil {
		for node := range syntax.Preorder(file) {
			if call, ok := node.(*syntax.CallExpr); ok {
				line := &lines[call.End().Line()-1]
				if int(call.End().Col()) == len(*line)+1 {
					*line += comment
				}
			}
		}
	}
	return strings.Join(append(lines, comment), "\n")
}
