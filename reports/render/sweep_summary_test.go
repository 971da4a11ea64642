package render_test

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/browser"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// sweptRunbook returns a sweep of a team's runbook and weekly backup job, whose policy states a daily backup.
func sweptRunbook(sizes int, members ...int) policy.Result {
	r := swept(1, false)
	r.Runtime = "container"
	r.RunbookSHA256 = strings.Repeat("0f", 32)
	r.DiskSpeed = &reports.DiskSpeed{Write: 310 << 20, Fsync: 1250, OfHosts: true}
	r.Sweep.Runbook = policy.Runbook{File: "runbooks/restore.sh", Cluster: "./cluster"}
	r.Sweep.Procedures = nil
	r.Sweep.Members = members
	r.Sweep.Runs = 3
	r.Sweep.Sizes = nil
	for i := range sizes {
		r.Sweep.Sizes = append(r.Sweep.Sizes, policy.Size(i+1)<<23)
	}

	week := (7 * 24 * time.Hour).Milliseconds()
	var runs []policy.Run
	for _, point := range r.Points() {
		for n := range r.Sweep.Runs {
			run := r.Runs[0]
			run.Point = point
			run.Number = n + 1
			run.DatabaseBytes = int64(point.Size)
			run.Recovered = 2000 + 40*(run.DatabaseBytes>>20) + int64(n)
			run.Prepared = 1500
			run.Phases = map[policy.Phase]int64{}
			setOutage(&run, run.Recovered+22, 0)
			run.Schedule = &reports.BackupSchedule{Lines: []string{"0 3 1-31 1-12 0"}, Interval: week, RarestInterval: week}
			runs = append(runs, run)
		}
	}
	return r.Assemble(runs)
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func TestSweepStatesItsConditionsNextToTheAnswer(t *testing.T) {
	own := sweptRunbook(1, 3)
	own.OwnData = &policy.OwnData{Name: "monday.db", Bytes: 8 << 20}
	otherDisk := sweptRunbook(1, 3)
	otherDisk.DiskSpeed.OfHosts = false
	inPods := swept(3, false)
	inPods.Runtime = "kubernetes"

	for name, c := range map[string]struct {
		sweep policy.Result
		want  []string
	}{
		"built-in procedures": {swept(3, false), []string{
			"talos-recover-snapshot, not your own runbook", "synthetic, not your own data: 16 MiB to 256 MiB", "processes sharing one machine (2 cores,",
			"speed not measured", "time for people", "not read from a backup job", "after one failed backup, up to 48 h 2 s can be lost, which exceeds the RPO",
		}},
		"the team's own": {own, []string{
			"can lose 7 days of writes", "the RPO of 25 h is missed", "interval of 24 h contradicts the schedule", "your runbook restore.sh (SHA-256 0f0f0f0f0f0f)",
			"your snapshot monday.db, 8.0 MiB", "containers sharing one machine", "310 MiB/s for sequential writes, and 1.25 ms for an fsync", "time for people",
			"every 7 days, according to your backup job", "after one failed backup, up to 14 days can be lost",
		}},
		"another disk": {otherDisk, []string{"the hosts may use a different disk"}},
		"pods":         {inPods, []string{"pods in a Kubernetes cluster"}},
	} {
		const screenLines = 24
		text := strings.Split(strings.TrimSpace(render.Style{Width: 80}.SweepSummary(c.sweep)), "\n")
		text = text[len(text)-screenLines:]
		markdown, _, _ := strings.Cut(render.SweepMarkdown(c.sweep), "### Targets")
		page, _, _ := strings.Cut(body(sweepPage(t, c.sweep, nil)), "</section>")
		for _, screen := range []string{strings.Join(text, "\n"), markdown, page} {
			for _, want := range c.want {
				NewWithT(t).Expect(oneLine(screen)).To(ContainSubstring(want), name)
			}
		}
	}
}

func TestSweepGivesGrowthWithinTheMeasuredSizes(t *testing.T) {
	r := sweptRunbook(4, 3) // 8 to 32 MiB
	for i, run := range r.Runs {
		r.Runs[i].Lines = []policy.LineTime{{Place: "restore.sh:4", Command: "scp", Took: 30 * (run.DatabaseBytes >> 20)}}
	}
	NewWithT(t).Expect(sweepPage(t, r.Assemble(r.Runs), nil)).To(And(
		ContainSubstring(">400 ms per 10 MiB<"), ContainSubstring("grows by 300 ms per 10 MiB"), Not(MatchRegexp("(per|each) GiB")),
	))
}

func TestSweepCountsTheSameWritesInRateAndLoss(t *testing.T) {
	r := swept(3, false)
	r.Sweep.Rate = 40
	for _, run := range r.Runs {
		run.Loss.LostWrites = 383
		run.Loss.LostMS = 3900
	}
	NewWithT(t).Expect(render.SweepMarkdown(r)).To(MatchRegexp("98 writes per second during the periods of data loss, .* the writers alone were limited to 40"))
}

func TestSweepChartsTheOutageOnlyIfItDiffers(t *testing.T) {
	g := NewWithT(t)
	r := sweptRunbook(3, 3)
	g.Expect(sweepPage(t, r, nil)).NotTo(ContainSubstring("<h2>Outage</h2>"))

	setOutage(&r.Runs[0], r.Runs[0].Phases[policy.Outage]+5000, 5000)
	g.Expect(sweepPage(t, r, nil)).To(ContainSubstring("<h2>Outage</h2>"))
}

func TestSummaryOfALargeSweepKeepsTheWorstResults(t *testing.T) {
	r := sweptRunbook(12, 1, 3, 5)
	neverBack(&r.Runs[2], 1000)
	r.Runs[0].Unfit = []string{"busy"}
	NewWithT(t).Expect(oneLine(render.Style{}.SweepSummary(r.Assemble(r.Runs)))).To(MatchRegexp(
		`runs to investigate - [^;]*number 3, seed 0: failed.* longest backup 8.0 MiB 1 2 of 3 \S+ s no recovery observed \d+ MiB \d+ ms 96 MiB .* the 10 slowest of 36 configurations`))
}

func TestSweepPrintsOnTwoPagesInABrowser(t *testing.T) {
	needs.Declare(t, needs.Browser)
	crowded := sweptRunbook(12, 1, 3, 5)
	crowded.VersionMismatch = &reports.VersionMismatch{Drill: "3.7.3", Nodes: "3.5.21"}
	for i := range 30 {
		crowded.Runs[3*i].Unfit = []string{strings.Repeat("this machine stalled for 2 s; ", 20)}
	}
	neverBack(&crowded.Runs[1], 140_000)
	worst := disturbed()

	w := browser.Open(t)
	for name, r := range map[string]policy.Result{"chart": sweptRunbook(5, 3), "trouble": swept(5, true), "crowded": crowded.Assemble(crowded.Runs)} {
		g := NewWithT(t)
		path := filepath.Join(pagesDir(t), fmt.Sprintf("sweep-%s.html", name))
		g.Expect(os.WriteFile(path, []byte(sweepPage(t, r, &worst)), 0o644)).To(Succeed())
		w.Do(browser.Wide(1300, 800), chromedp.Navigate((&url.URL{Scheme: "file", Path: path}).String()))
		g.Expect(browser.Value[float64](w, `document.querySelector('.conditions').getBoundingClientRect().bottom`)).To(BeNumerically("<=", 800), name)

		pdf, err := chromedp.Run(w, chromedp.PrintToPDF(chromedp.PDFPreferCSSPageSize()))
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(regexp.MustCompile(`/Type /Page\b`).FindAll(pdf, -1)).To(Or(HaveLen(1), HaveLen(2)), "pages of %s", name)
	}
}

func TestSweepSummaryNamesTheSlowestLines(t *testing.T) {
	r := sweptRunbook(1, 1, 3)
	for i := range r.Runs {
		for n := range int64(4) {
			r.Runs[i].Lines = append(r.Runs[i].Lines, policy.LineTime{Place: fmt.Sprint("restore.sh:", n+1), Command: "scp", Took: 100 * (n + 1)})
		}
	}
	NewWithT(t).Expect(oneLine(render.Style{}.SweepSummary(r.Assemble(r.Runs)))).To(And(
		ContainSubstring("restore.sh:4 400 ms scp restore.sh:3 300 ms"), ContainSubstring("--verbose or --html"), Not(ContainSubstring("restore.sh:1")),
	))
}

func TestSweepDescribesAJobWithoutAKnownSchedule(t *testing.T) {
	for timer, want := range map[string]string{"": "the backup job has no schedule", "backup.timer": "the schedule of the backup job could not be read"} {
		r := sweptRunbook(1, 3)
		r.Policy.Retention = policy.Retention{}
		for i := range r.Runs {
			r.Runs[i].Schedule = nil
			r.Runs[i].UserJob = &reports.UserJob{UnknownTimer: timer}
		}
		NewWithT(t).Expect(render.SweepMarkdown(r.Assemble(r.Runs))).To(And(
			ContainSubstring("not checked, because "+want), ContainSubstring("removed by your backup job"), Not(MatchRegexp("unbounded|without limit")),
		))
	}
}

func TestSweepSummaryKeepsLimitsAndTheFiguresOfAViolation(t *testing.T) {
	r := sweptRunbook(3, 3)
	for i := range r.Runs {
		r.Runs[i].Removed = 0
		r.Runs[i].EtcdArgs = []string{"quota-backend-bytes=8589934592"}
	}
	r.Runs[0].Loss = &policy.Loss{LostMS: 900, BoundMS: 200}
	NewWithT(t).Expect(oneLine(render.Style{}.SweepSummary(r.Assemble(r.Runs)))).To(And(
		ContainSubstring("the retention was not tested"), ContainSubstring("expected at most 200 ms, measured 900 ms"),
	))
}
