package cli

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/required"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
)

// nightlyExample returns the code block of a language in the manual's section on alerts.
func nightlyExample(t *testing.T, language string) string {
	t.Helper()
	_, section, _ := strings.Cut(fileText(t, "../../cmd/firedrill/manual/02-plan.md"), "\n## Get an alert when READY ends\n")
	_, block, found := strings.Cut(section, "```"+language+"\n")
	if !found {
		t.Fatalf("got no %s example for alerts in the manual, want one", language)
	}
	block, _, _ = strings.Cut(block, "```")
	return block
}

// runNightly runs the manual's script in a shell in which each command fails, and then gives the same commands to the app. It
// returns them, and the file of the metrics.
func (s *statusApp) runNightly(script string) (commands []string, file string) {
	s.t.Helper()
	script = strings.NewReplacer("/srv/etcd-drills", ".", "/var/lib/prometheus/node-exporter", ".").Replace(script)
	const recorder = `firedrill() { echo "$*"; return 3; }; timeout() { shift; "$@"; }` + "\n"
	typed, _ := exec.CommandContext(s.t.Context(), "sh", "-c", recorder+script).Output() // it has the status of its last command
	for line := range strings.Lines(string(typed)) {
		args := strings.Fields(line)
		commands = append(commands, args[0])
		file = args[len(args)-1]
		s.code = 0
		s.execute(s.t.Context(), args...)
	}
	return commands, file
}

func TestTheNightlyExampleWritesTheStatusAfterAFailure(t *testing.T) {
	script := nightlyExample(t, "sh")
	s := newReadyApp(t)
	commands, file := s.runNightly(script)
	s.same("the commands", commands, "[cluster rehearse status]")
	plan, err := filepath.Abs(planfile.Name)
	s.must(err)
	expectTexts(t, fileText(t, file), fmt.Sprintf("firedrill_status_ready{plan=%q} 1", plan))
}

// The node exporter serves only the first of two equal series.
func TestTheNightlyExampleTellsPlansApart(t *testing.T) {
	script := nightlyExample(t, "sh")
	s := newStatusApp(t)
	root := t.TempDir()
	dirOf := map[string]string{}
	for _, dir := range []string{"prod/etcd", "test/etcd", "prod-etcd"} {
		writeInput(t, filepath.Join(root, dir, planfile.Name), "")
		t.Chdir(filepath.Join(root, dir))
		_, file := s.runNightly(script)
		_, series, _ := strings.Cut(fileText(t, file), "\nfiredrill_status_ready")
		label, _, _ := strings.Cut(series, " ")
		for _, name := range []string{file, label} {
			if other, isTaken := dirOf[name]; isTaken {
				t.Errorf("got %s for %s and for %s, want one for each plan", name, other, dir)
			}
			dirOf[name] = dir
		}
	}
}

// alertTest returns a unit test for promtool in which the metrics have stayed the same since the time 0.
func alertTest(metrics string, after time.Duration, firing string) string {
	var text strings.Builder
	text.WriteString("- interval: 1m\n  input_series:\n")
	for line := range strings.Lines(metrics) {
		if series, value, isSample := strings.Cut(strings.TrimSpace(line), "} "); isSample {
			fmt.Fprintf(&text, "  - {series: %q, values: %s+0x%.0f}\n", series+"}", value, after.Minutes())
		}
	}
	fmt.Fprintf(&text, "  promql_expr_test:\n  - eval_time: %.0fm\n", after.Minutes())
	text.WriteString(`    expr: count by (alertname) (ALERTS{alertstate="firing"})` + "\n")
	if firing != "" {
		fmt.Fprintf(&text, `    exp_samples: [{labels: '{alertname="%s"}', value: 1}]`+"\n", firing)
	}
	return text.String()
}

func TestTheAlertRulesOfTheManual(t *testing.T) {
	if _, err := exec.LookPath("promtool"); err != nil && required.Is("promtool") {
		t.Fatal(err)
	} else if err != nil {
		t.Skipf("%v: install Debian's package prometheus, or promtool from a release of Prometheus", err)
	}
	script, rules := nightlyExample(t, "sh"), nightlyExample(t, "yaml")
	s := newReadyApp(t)
	now := time.Now()
	s.clock = func() time.Time { return now }
	fromZero := func() string { // promtool's clock starts at 0
		_, file := s.runNightly(script)
		return strings.ReplaceAll(fileText(t, file), fmt.Sprint(float64(now.Unix())), "0")
	}
	ready := fromZero()
	s.edit("rpo: 25h", "rpo: 1h")
	failed := fromZero()
	s.edit("rpo: 1h", "rpo: 25h\nwriters: 9")
	notProven := fromZero()
	s.must(os.Remove("runbooks/restore.sh"))
	unreadable := fromZero()

	const notReady, stale = "FiredrillNotReady", "FiredrillStatusStale"
	writeInput(t, "rules.yml", rules)
	writeInput(t, "tests.yml", "rule_files: [rules.yml]\ntests:\n"+
		alertTest(ready, 28*time.Hour, "")+
		alertTest(ready, 31*time.Hour, stale)+
		alertTest("", time.Hour, stale)+
		alertTest(failed, time.Hour, notReady)+
		alertTest(notProven, time.Hour, notReady)+
		alertTest(unreadable, time.Hour, notReady))
	if out, err := exec.CommandContext(t.Context(), "promtool", "test", "rules", "tests.yml").CombinedOutput(); err != nil {
		t.Errorf("promtool: %v\n%s", err, out)
	}
}

func TestARehearsalOfANewPlanCountsForEightDays(t *testing.T) {
	const day = 24 * time.Hour
	s := newStatusApp(t)
	s.proveBackup()
	s.call("test", exitHeld)
	s.clock = func() time.Time { return time.Now().Add(7 * day) }
	s.call("status", exitHeld)
	s.clock = func() time.Time { return time.Now().Add(8*day + time.Hour) }
	s.call("status", exitInconclusive, "and current; rehearsal expired", "results count for 8", "next: firedrill rehearse")

	s.edit("max-result-age: 8d", "") // as in a released plan
	s.call("status", exitHeld)
}
