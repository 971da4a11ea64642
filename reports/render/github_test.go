package render_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func TestGitHubAnnotations(t *testing.T) {
	var b bytes.Buffer
	if err := render.GitHubAnnotations(&b, slices.Repeat(outcomes(), 4)); err != nil {
		t.Fatal(err)
	}
	golden(t, "github.txt", b.String(), 0)

	b.Reset()
	drill := hostile()
	drill.Verdict = harness.Violated
	if err := render.GitHubAnnotations(&b, one(drill)); err != nil {
		t.Fatal(err)
	}
	if lines := strings.Count(b.String(), "\n") + strings.Count(b.String(), "\r"); lines != 1 || !strings.HasPrefix(b.String(), "::error title=FAILED%3A") {
		t.Errorf("text became a command of its own:\n%s", b.String())
	}
}
