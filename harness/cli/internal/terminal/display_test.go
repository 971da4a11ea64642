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
	event harness.Event
	line  string
}{
	{harness.Event{Kind: harness.DrillEvent, Text: "restore: two hosts are lost"}, "restore: two hosts are lost"},
	{harness.Event{Kind: harness.HostLine, Host: "m1", Text: "host is on", Routine: true}, ""},
	{harness.Event{Kind: harness.HostLine, Host: "m1", Text: "etcd started: pid 17", Routine: true}, ""},
	{harness.Event{Kind: harness.BackupEvent, Host: "m1", Text: "backup b1: revision 51", Routine: true}, ""},
	{harness.Event{Kind: harness.BackupEvent, Host: "m1", Text: "backup b2 failed: no space"}, "m1: backup b2 failed: no space"},
	{harness.Event{Kind: harness.FaultEvent, Text: "strike: ruin m2"}, "strike: ruin m2"},
	{harness.Event{Kind: harness.FaultEvent, Text: "in effect on m2 after 3 ms", Routine: true}, ""},
	{harness.Event{Kind: harness.HostLine, Host: "m2", Text: "etcd exited with status 2: at 10:01", Crash: true}, ""},
	{harness.Event{Kind: harness.HostLine, Host: "m3", Text: "etcd exited with status 2: at 10:01", Crash: true}, ""},
	{harness.Event{Kind: harness.HostLine, Host: "m2", Text: "etcd exited with status 2: at 10:02", Crash: true}, "m2: crash loop: etcd exited with status 2: at 10:02"},
	{harness.Event{Kind: harness.HostLine, Host: "m2", Text: "etcd exited with status 2: at 10:03", Crash: true}, ""},
	{harness.Event{Kind: harness.HostLine, Host: "m2", Text: "etcd exited with status 2: at 10:04", Crash: true}, ""},
	{harness.Event{Kind: harness.ServiceEvent, Text: "etcd has acknowledged no write"}, "etcd has acknowledged no write"},
	{harness.Event{Kind: harness.StepEvent, Text: "step 1 on m1: stop etcd"}, "step 1 on m1: stop etcd"},
	{harness.Event{Kind: harness.RunbookEvent, Text: "2026-12-22T00:35:55Z\tinfo\tbbolt"}, ""},
	{harness.Event{Kind: harness.RunbookEvent, Text: "Error: no such file"}, ""},
	{harness.Event{Kind: harness.HostLine, Host: "m2", Text: "etcd exited with status 1: bad flag", Crash: true}, ""},
	{harness.Event{Kind: harness.HostLine, Host: "m2", Text: "etcd exited with status 1: bad flag", Crash: true}, "m2: crash loop: etcd exited with status 1: bad flag"},
	{harness.Event{Kind: harness.DrillEvent, Text: "3 members serving after 812 ms", Routine: true}, ""},
	{harness.Event{Kind: harness.DrillEvent, Text: "not settled: m3 does not serve"}, "not settled: m3 does not serve"},
	{harness.Event{Kind: harness.DrillEvent, Text: "the procedure did not complete"}, "the procedure did not complete"},
	{harness.Event{Kind: harness.WarningEvent, Text: "no member serves"}, "no member serves"},
	{harness.Event{Kind: harness.TrialEvent, Text: "trial: restart m1"}, "restart m1"},
	{harness.Event{Kind: harness.TrialEvent, Text: "20 of 20 writes acknowledged after it", Routine: true}, ""},
}

// shown returns the texts that Progress writes for the timeline.
func shown(style render.Style) (texts []string) {
	const textColumn = 25
	var b strings.Builder
	progress := Progress(style, "", nil, func(text string) { b.WriteString(text) })
	for _, e := range timeline {
		progress(e.event)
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

func TestVerboseShowsEveryEvent(t *testing.T) {
	if got := shown(DrillStyle(io.Discard, true)); len(got) != len(timeline) {
		t.Errorf("%d of %d events are shown: %q", len(got), len(timeline), got)
	}
}
