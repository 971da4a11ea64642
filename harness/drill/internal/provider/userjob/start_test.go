package userjob

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
)

func TestAJobsErrorQuotesNoValueThatSetXHasPrinted(t *testing.T) {
	for output, want := range map[string]string{
		"+ . ./settings\n++ KEY=marble\n":     "++ KEY=***",
		"+ . ./settings\n+ [[ -z marble ]]\n": "+ [[ ***",
	} {
		if got := errorIn(&site.Site{Recorder: new(record.Recorder)}, output); got != want {
			t.Errorf("%q: got %q, want %q", output, got, want)
		}
	}
}
