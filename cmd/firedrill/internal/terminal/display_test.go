package terminal

import (
	"io"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// timeline is a drill's events, each with its line on a terminal, if it has one.
var timeline = []struct {
	kind             harness.EventKind
	host, text, line string
}{
	{harness.DrillEvent, "", "restore: two hosts are lost", "restore: two hosts are lost"},
	{harness.HostLine, "m1", "host is on", ""},
	{harness.HostLine, "m1", "etcd started: pid 17", ""},
	{harness.BackupEvent, "m1", "backup b1: revision 51", ""},
	{harness.BackupEvent, "m1", "backup b2 failed: no space", "m1: backup b2 failed: no space"},
	{harness.FaultEvent, "", "strike: ruin m2", "strike: ruin m2"},
	{harness.FaultEvent, "", "in effect on m2 after 3 ms", ""},
	{harness.HostLine, "m2", "etcd exited with status 2: at 10:01", ""},
	{harness.HostLine, "m3", "etcd exited with status 2: at 10:01", ""},
	{harness.HostLine, "m2", "etcd exited with status 2: at 10:02", "m2: crash loop: etcd exited with status 2: at 10:02"},
	{harness.HostLine, "m2", "etcd exited with status 2: at 10:03", ""},
	{harness.HostLine, "m2", "etcd exited with status 2: at 10:04", ""},
	{harness.ServiceEvent, "", "etcd has acknowledged no write", "etcd has acknowledged no write"},
	{harness.StepEvent, "", "step 1 on m1: stop etcd", "step 1 on m1: stop etcd"},
	{harness.RunbookEvent, "", "2026-12-22T00:35:55Z\tinfo\tbbolt", ""},
	{harness.RunbookEvent, "", "Error: no such file", "Error: no such file"},
	{harness.HostLine, "m2", "etcd exited with status 1: bad flag", ""},
	{harness.HostLine, "m2", "etcd exited with status 1: bad flag", "m2: crash loop: etcd exited with status 1: bad flag"},
	{harness.DrillEvent, "", "3 members serving after 812 ms", ""},
	{harness.DrillEvent, "", "not settled: m3 does not serve", "not settled: m3 does not serve"},
	{harness.DrillEvent, "", "the procedure did not complete", "the procedure did not complete"},
	{harness.WarningEvent, "", "no member serves", "no member serves"},
	{harness.TrialEvent, "", "trial: restart m1", "restart m1"},
	{harness.TrialEvent, "", "20 of 20 writes acknowledged after it", ""},
}

// shown returns the texts that Progress writes for the timeline.
func shown(style render.Style) (texts []string) {
	const textColumn = 25
	var b strings.Builder
	progress := Progress(style, "", func(text string) { b.WriteString(text) })
	for _, e := range timeline {
		progress(harness.Event{Kind: e.kind, Host: e.host, Text: e.text})
	}
	for line := range strings.Lines(b.String()) {
		texts = append(texts, strings.TrimSpace(line[textColumn:]))
	}
	return texts[1:] // without the heading
}

func TestTerminalShowsStepsServiceAndEachCrashLoopOnce(t *testing.T) {
	var want []string
	for _, e := range timeline {
		if e.line != "" {
			want = append(want, e.line)
		}
	}
	if diff := cmp.Diff(want, shown(render.Style{Brief: true})); diff != "" {
		t.Error(diff)
	}
}

func TestPipeGetsEveryEvent(t *testing.T) {
	if got := shown(DrillStyle(io.Discard, false)); len(got) != len(timeline) {
		t.Errorf("%d of %d events are shown: %q", len(got), len(timeline), got)
	}
}
