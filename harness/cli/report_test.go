package cli

import (
	"os"
	"strings"
	"testing"
)

// A sweep that still runs, or was killed, has its runs in one file and no result yet in
// the other.
func TestTrendOfASweepThatDidNotEnd(t *testing.T) {
	th := newPolicyApp(t)
	th.write(t, "small.yaml", small)
	for _, dir := range []string{"before", "killed"} {
		th.options = nil
		if code := th.policy(t, "small.yaml", "--repeat", "5", "--out", dir); code != exitHeld {
			t.Fatalf("exit %d: %s", code, th.stderr.String())
		}
	}
	f, err := os.Create("killed/sweep.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := stored(t, "before").Assemble(nil).Encode(f); err != nil {
		t.Fatal(err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	runs, err := os.ReadFile("killed/runs.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	th.write(t, "killed/runs.jsonl", string(runs[:len(runs)-40])) // torn while it was written
	for _, name := range []string{"killed", "killed/sweep.json"} {
		code, said := th.trend(t, "before", name)
		if code != exitHeld || !strings.Contains(said, "UNCHANGED  between before and "+name) || !strings.Contains(said, "  19  ") {
			t.Errorf("%s: exit %d\n%s", name, code, said)
		}
	}
	th.write(t, "killed/runs.jsonl", "{\n{}\n")
	if code, said := th.trend(t, "before", "killed"); code != exitBroke || !strings.Contains(said, "runs.jsonl: line 1") {
		t.Errorf("damaged runs: exit %d\n%s", code, said)
	}
	// Moved without its runs it is still the result.
	if err := os.Remove("before/runs.jsonl"); err != nil {
		t.Fatal(err)
	}
	if code, said := th.trend(t, "before", "before"); code != exitHeld {
		t.Errorf("exit %d\n%s", code, said)
	}
}

func (th *policyApp) trend(t *testing.T, files ...string) (code int, said string) {
	t.Helper()
	th.stdout.Reset()
	th.stderr.Reset()
	th.code = 0
	code = th.execute(t.Context(), append([]string{"report", "trend"}, files...)...)
	return code, th.stdout.String() + th.stderr.String()
}
