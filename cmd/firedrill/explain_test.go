package main

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/reports/render"
)

func TestExplainCheck(t *testing.T) {
	for line, want := range map[string]struct {
		code int
		text string
	}{
		"explain nothing-lost":         {exitHeld, "holds if    Every acknowledged write"},
		"explain young-enough":         {exitHeld, "otherwise   Check that the backup job"},
		"explain every-drill-held":     {exitHeld, "Every planned drill"},
		"explain rto -o json":          {exitHeld, `{"check":"rto","holds_if":"In every run`},
		"__complete explain wal":       {exitHeld, "\nwal-kept\t"},
		"explain nothing-lots":         {exitBroke, "did you mean nothing-lost?"},
		"explain zzz":                  {exitBroke, `no scenario or check "zzz"`},
		"explain wal-kept --members 5": {exitBroke, "--members is for scenarios"},
	} {
		s := newTestApp(t)
		code := s.execute(t.Context(), strings.Fields(line)...)
		if got := s.stdout.String() + s.stderr.String(); code != want.code || !strings.Contains(got, want.text) {
			t.Errorf("%s: got exit code %d and %q, want %d and %q", line, code, got, want.code, want.text)
		}
	}
}

func TestExplainNamesAreUnambiguous(t *testing.T) {
	for _, name := range render.ExplainedChecks() {
		if _, err := newHelpApp().named(name); err == nil {
			t.Errorf("%s names both a check and a scenario", name)
		}
	}
}
