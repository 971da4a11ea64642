package cli

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
)

// chaosApp returns the command with drills that take no time, and that are violated by one kind of event.
func chaosApp(t *testing.T, fatal string) *testApp {
	a := newTestApp(t)
	a.run = func(_ context.Context, _ harness.Runtime, sc harness.Scenario, o drill.Options) (reports.Report, error) {
		r := reports.Report{
			Schema: 1, Scenario: sc.Name, EtcdVersion: "3.6.0", Verdict: harness.Held, Schedule: &harness.ScheduleRecord{},
			Rerun: "firedrill chaos --replay FILE " + strings.Join(o.Flags, " "),
		}
		for _, e := range sc.Schedule.Events {
			r.Schedule.Played = append(r.Schedule.Played, harness.PlayedEvent{Event: e.String(), Kind: e.Kind})
			if e.Kind == fatal {
				r.Verdict = harness.Violated
				r.Findings = []harness.Finding{{Check: "every-member-serves", Kind: harness.Promise, Verdict: harness.Violated, Detail: "m1 does not answer"}}
				r.Schedule.Crashes = []string{"exited with status 2: panic: <nil> \x1b[2J"}
			}
		}
		return r, drill.Validate(sc, o)
	}
	return a
}

func expectTexts(t *testing.T, got string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(strings.Join(strings.Fields(got), " "), want) {
			t.Errorf("want %q in:\n%s", want, got)
		}
	}
}

func TestASearchShowsItsShrunkViolationInEveryOutput(t *testing.T) {
	t.Chdir(t.TempDir())
	a := chaosApp(t, "pause-etcd")
	line := "chaos --runtime process --seed 1 --for 1m --without compact --rate 200 --junit out.xml --html out.html --markdown out.md"
	if code := a.execute(t.Context(), strings.Fields(line)...); code != exitViolated {
		t.Fatalf("got exit code %d, want %d: %s", code, exitViolated, &a.stderr)
	}
	outputs := []string{a.stdout.String()}
	for _, name := range []string{"out.xml", "out.html", "out.md"} {
		text, err := os.ReadFile(name)
		if err != nil || strings.Contains(string(text), "<nil>") {
			t.Errorf("%s: %v, or etcd's words are markup there", name, err)
		}
		outputs = append(outputs, string(text))
	}
	for _, text := range outputs {
		expectTexts(t, text, "a schedule of 1 event", "pause-etcd m", "in 4 of 4 replays", "status 2: panic", "--replay FILE --runtime process --rate 200")
		if strings.Contains(text, "\x1b") || strings.Contains(text, "--rate 200 --") {
			t.Errorf("got a control character, or a flag of the search in the command:\n%s", text)
		}
	}
	expectTexts(t, outputs[1], `<failure type="failed"`, `name="chaos with compact"`)
}

func TestShardsOfASearchAreMerged(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, shard := range []string{"1/2", "2/2"} {
		a := chaosApp(t, "")
		if code := a.execute(t.Context(), "chaos", "--runtime", "kubernetes", "--for", "1ns", "--shard", shard, "--report", filepath.Dir(shard)+".json"); code != exitHeld {
			t.Fatalf("got exit code %d, want %d: %s", code, exitHeld, &a.stderr)
		}
		expectTexts(t, a.stdout.String(), "1 schedule passed", "10 of 10 took effect", "cut-all-power (hosts that run as pods", "upgrade (it requires the process runtime and two etcd versions")
	}
	for _, c := range []struct {
		line, want string
		code       int
	}{
		{"1.json 2.json --report all.json", "2 schedules passed", exitHeld},
		{"1.json --report half.json", "no result shard 2", exitBroke},
		{"half.json", "no result shard 2", exitBroke},
		{"1.json all.json", "are not distinct shards of the same command", exitBroke},
	} {
		a := chaosApp(t, "")
		if code := a.execute(t.Context(), strings.Fields("report merge "+c.line)...); code != c.code {
			t.Errorf("%s: got exit code %d, want %d", c.line, code, c.code)
		}
		expectTexts(t, a.stdout.String()+a.stderr.String(), c.want)
	}
}
