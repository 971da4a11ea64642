package debianhosts

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestTheEndOfAJournalHasNoPartOfAValue(t *testing.T) {
	const failure = "etcd.service: Failed with result 'exit-code'."
	host := sitetest.New("m1")
	host.Answers = func(string) (harness.Output, error) {
		return harness.Output{Stdout: "+ WIDGET=one\nmarble\n" + failure + "\n"}, nil
	}
	p := New(sitetest.Build(t, 0, host).Site, &layout.Cluster{Members: []layout.Member{{Host: "m1", Unit: "etcd.service"}}})

	if got := p.Journal(t.Context(), "m1", 2); strings.Contains(got, "marble") || !strings.HasSuffix(got, failure) {
		t.Errorf("got %q, want systemd's message, and no value", got)
	}
}
