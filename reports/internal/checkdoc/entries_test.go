package checkdoc_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/reports/internal/checkdoc"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

func TestEveryCheckHasOneEntry(t *testing.T) {
	// Rehearsals and policies have no list of their checks.
	want := slices.Concat(
		namesInSource(t, "../../../harness/rehearse", `\bpromise\(\s*"?([^",]+)`),
		namesInSource(t, "../../policy", `\bTarget\w+ += "([^"]+)"`),
	)
	for i, name := range want {
		want[i] = policy.Verdict{Target: name}.Title()
	}
	for _, c := range check.All() {
		want = append(want, c.Name())
	}
	var got []string
	for _, e := range checkdoc.All() {
		got = append(got, e.Check)
	}
	slices.Sort(want)
	slices.Sort(got)
	if diff := cmp.Diff(slices.Compact(want), got); diff != "" {
		t.Errorf("entries of checks.yaml (-missing +surplus):\n%s", diff)
	}
}

func TestEntriesArePlainSentences(t *testing.T) {
	wantPlain := func(name string, texts ...string) {
		for _, text := range texts {
			if !strings.HasSuffix(text, ".") || strings.ContainsAny(text, "|[\n") {
				t.Errorf("%s: got %q, want sentences on one line, without links", name, text)
			}
		}
	}
	for _, e := range checkdoc.All() {
		wantPlain(e.Check, e.HoldsIf, e.Remedy, e.Note)
	}
	for _, c := range checkdoc.Causes() {
		wantPlain(c.ID, c.Mistake, c.Remedy)
	}
}

// namesInSource returns the first group of each match of a pattern in a package, without its tests.
func namesInSource(t *testing.T, dir, pattern string) (names []string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range regexp.MustCompile(pattern).FindAllSubmatch(source, -1) {
			names = append(names, string(match[1]))
		}
	}
	return names
}
