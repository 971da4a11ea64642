package scenarios_test

import (
	"cmp"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
	"github.com/etcd-firedrill/firedrill/scenarios/internal/replay"
)

var record = flag.Bool("record", false, "save the recording of each drill that has the label recorded, and passes")

const (
	recordingsDir     = "testdata/recordings"
	maxRecordingsSize = 15_000_000
)

func (c drillCase) recordingFile() string { return filepath.Join(recordingsDir, c.id()+".tar.zst") }

// replay judges the recording of the case.
func (c drillCase) replay() {
	r, err := replay.Load(c.recordingFile())
	Expect(err).NotTo(HaveOccurred(), "record it by: make recordings PART=%s", c.id())
	report := judge(r)
	c.expectCurrentFormat(r, report)
	c.verify(report)
	expectCommentsToChangeNothing(report)
	if report.Verdict != harness.Held {
		expectFactsOnAScreen(report)
	}
	if report.Verdict == harness.Violated {
		expectAnEarlyStallToExcuseNothing(report)
		expectALimitationToKeepTheCause(report)
	}
}

// expectCurrentFormat fails if stored.Upgrade has changed the steps of a recording. Such a recording tests that conversion, and
// not the evidence that a drill writes today.
func (c drillCase) expectCurrentFormat(r replay.Recording, report reports.Report) {
	var written harness.Evidence
	Expect(json.Unmarshal(r["evidence.json"], &written)).To(Succeed())
	opened := evidenceOf(GinkgoT(), report)
	isCurrent := reflect.DeepEqual(opened.Steps, written.Steps)
	Expect(isCurrent).To(BeTrue(), "the recording's steps have an older format: renew it by make recordings PART=%s", c.id())
}

// expectAnEarlyStallToExcuseNothing judges a violated drill again, with a stall of ten seconds before its first host booted.
func expectAnEarlyStallToExcuseNothing(violated reports.Report) {
	ev := evidenceOf(GinkgoT(), violated)
	stall := harness.Stall{At: -time.Second, Late: 10 * time.Second} // a drill boots sooner than that
	m := &ev.Machine
	m.Stalls = slices.Insert(m.Stalls, 0, stall)
	m.BusyPeriods = slices.Insert(m.BusyPeriods, 0, harness.BusyPeriod{From: stall.At - stall.Late, To: stall.At, Stalled: true})
	m.StallWorst = max(m.StallWorst, stall.Late)
	m.StallTotal += stall.Late
	m.Unfit = "the machine was too busy"

	stalled, err := drill.Judge(ev)
	Expect(err).NotTo(HaveOccurred())
	expectVerdict(stalled, harness.Violated)
	Expect(stalled.Cause).To(Equal(violated.Cause))
}

// expectALimitationToKeepTheCause judges a violated drill again, with a limitation that can explain any failure.
func expectALimitationToKeepTheCause(violated reports.Report) {
	ev := evidenceOf(GinkgoT(), violated)
	ev.Limitations = append(ev.Limitations, harness.Limitation{Reason: "a task was skipped"})
	limited, err := drill.Judge(ev)
	Expect(err).NotTo(HaveOccurred())
	if limited.Verdict == harness.Violated { // no limitation explains permanent harm
		return
	}

	expectUntested("a task was skipped")(limited)
	screen := strings.Join(strings.Fields(render.Style{Brief: true}.Summary(limited)), " ")
	Expect(screen).To(ContainSubstring("a task was skipped"))
	if violated.Cause == nil {
		Expect(limited.Cause).To(BeNil())
		return
	}
	want := *violated.Cause
	want.Text = "Possible cause: " + want.Text
	Expect(limited.Cause).To(Equal(&want))
	Expect(screen).To(And(ContainSubstring("Possible cause: "), ContainSubstring(want.Place)))
}

// expectFactsOnAScreen holds that a terminal of 80 columns and 25 rows shows a result with each kind of its facts.
func expectFactsOnAScreen(r reports.Report) {
	const columns, maxRows = 80, 25
	text, rows := render.Style{Brief: true, Width: columns}.Summary(r), 0
	for line := range strings.Lines(text) {
		rows += 1 + max(utf8.RuneCountInString(line)-2, 0)/columns
	}
	Expect(rows).To(BeNumerically("<=", maxRows), "rows of\n%s", text)
	if r.StoppedAt != nil && r.Cause == nil {
		Expect(text).To(ContainSubstring("\n  stopped at "))
	}
	facts := cmp.Or(r.Facts, &reports.Facts{})
	if c := facts.FailedChange; c != nil {
		Expect(text).To(Or(ContainSubstring("\n  failed "), ContainSubstring("exit status %d", c.ExitCode), ContainSubstring(" %s ", c.Place)))
	}
	for _, down := range facts.Down {
		Expect(text).To(ContainSubstring("\n  down "))
		if down.LastChange != nil {
			Expect(text).To(ContainSubstring("\n  changed "))
		}
	}
}

// judge judges a recording as `firedrill check` does.
func judge(r replay.Recording) reports.Report {
	GinkgoHelper()
	dir := GinkgoT().TempDir()
	Expect(r.Unpack(dir)).To(Succeed())
	report, err := drill.Rejudge(dir)
	Expect(err).NotTo(HaveOccurred())
	return report
}

// saveRecording keeps a drill of the case, with its ledger only if the expected result needs it.
func (c drillCase) saveRecording(live reports.Report) {
	paths := strings.NewReplacer(filepath.Dir(live.Directory), "firedrill-runs", filepath.Dir(fixtures), "..", os.TempDir(), "/tmp")
	whole, err := replay.Of(live.Directory, paths)
	Expect(err).NotTo(HaveOccurred())
	withLedger := judge(whole)
	c.verify(withLedger)

	dir := GinkgoT().TempDir()
	Expect(replay.WriteWithoutLedger(dir, *evidenceOf(GinkgoT(), live))).To(Succeed())
	kept, err := replay.Of(dir, paths)
	Expect(err).NotTo(HaveOccurred())
	if c.needsLedger(withLedger, judge(kept)) {
		kept = whole
	}
	Expect(kept.Save(c.recordingFile())).To(Succeed())
}

// needsLedger compares the reports of a drill with and without its ledger.
func (c drillCase) needsLedger(with, without reports.Report) bool {
	return with.Verdict != without.Verdict || !reflect.DeepEqual(with.Cause, without.Cause) || InterceptGomegaFailure(func() { c.verify(without) }) != nil
}

func TestRecordingsAreUsedAndSmall(t *testing.T) {
	g := NewWithT(t)
	used := map[string]bool{"go.mod": true} // it keeps the recordings out of the module's zip
	for _, c := range allCases() {
		_, live := liveCaseOf(c)
		used[filepath.Base(c.recordingFile())] = !live
	}
	files, err := os.ReadDir(recordingsDir)
	g.Expect(err).NotTo(HaveOccurred())
	var size int64
	for _, file := range files {
		if !used[file.Name()] {
			t.Errorf("no case replays %s: remove it", file.Name())
		}
		info, err := file.Info()
		g.Expect(err).NotTo(HaveOccurred())
		size += info.Size()
	}
	g.Expect(size).To(BeNumerically("<", maxRecordingsSize), "bytes in %s", recordingsDir)
}
