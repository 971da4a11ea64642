package userjob

import (
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
)

func TestTheEndOfAJobsLogHasNoPartOfAValue(t *testing.T) {
	masker := new(password.Masker)
	masker.LearnScript("set -x; . /etc/backup.env; upload", nil)
	h := jobHost{
		machine: printingHost{output: []byte("marble\n+ upload\nError: access denied\n")},
		job:     &layout.HostJob{Logs: []string{"/var/log/backup.log"}},
	}

	got, err := h.printedBy(t.Context(), result{}, time.Now(), masker)
	if err != nil || strings.Contains(got, "marble") || !strings.Contains(got, "access denied") {
		t.Errorf("got %q and the error %v, want the job's error, and no value", got, err)
	}
}
