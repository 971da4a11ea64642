package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/reports/render"
)

func TestExplainChecksAndCauses(t *testing.T) {
	for line, want := range map[string]struct {
		code int
		text string
	}{
		"explain nothing-lost":         {exitHeld, "passes if   Every acknowledged write"},
		"explain young-enough":         {exitHeld, "otherwise   Check that the backup job"},
		"explain every-drill-passed":   {exitHeld, "Every planned drill"},
		"explain every-drill-held":     {exitHeld, "Every planned drill"},
		"explain rto -o json":          {exitHeld, `{"check":"rto","holds_if":"In every run`},
		"__complete explain wal":       {exitHeld, "\nwal-kept\t"},
		"explain nothing-lots":         {exitBroke, "did you mean nothing-lost or nothing-done?"},
		"explain zzz":                  {exitBroke, `no scenario, check or cause "zzz"`},
		"explain wal-kept --members 5": {exitBroke, "--members applies only to scenarios"},

		"explain old-token":             {exitHeld, "mistake     The restore kept the old cluster ID"},
		"explain alarm-left":            {exitHeld, "remedy      Fix the cause of the alarm"},
		"explain old-token --json":      {exitHeld, `{"cause":"old-token","mistake":"The restore kept`},
		"__complete explain old":        {exitHeld, "\nold-token\ta cause\n"},
		"explain restored-apartx":       {exitBroke, "did you mean restored-apart"},
		"explain old-token --members 5": {exitBroke, "old-token is a cause"},
	} {
		s := newTestApp(t)
		code := s.execute(t.Context(), strings.Fields(line)...)
		if got := s.stdout.String() + s.stderr.String(); code != want.code || !strings.Contains(got, want.text) {
			t.Errorf("%s: got exit code %d and %q, want %d and %q", line, code, got, want.code, want.text)
		}
	}
}

func TestExplainNamesAreUnambiguous(t *testing.T) {
	seen := map[string]bool{}
	for _, name := range slices.Concat(names(newHelpApp().everyScenario()), render.ExplainedChecks(), render.ExplainedCauses()) {
		if seen[hyphenated(name)] {
			t.Errorf("%s names more than one scenario, check or cause, so explain would hide one", name)
		}
		seen[hyphenated(name)] = true
	}
}
