package disks

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// workstation cannot be searched, so every search of it leaves an entry.
type workstation struct{ realhost.Host }

func (workstation) Name() string { return "workstation" }

func (workstation) Etcd(context.Context) (harness.EtcdState, error) { return harness.EtcdState{}, nil }

func (workstation) Run(context.Context, string) (harness.Output, error) {
	return harness.Output{}, io.ErrUnexpectedEOF
}

// onlyWorkstation is a site without hosts.
type onlyWorkstation struct{ oneHost }

func (onlyWorkstation) WithOthers() []harness.Host { return nil }
func (onlyWorkstation) FindScript() string         { return "find" }

func (onlyWorkstation) Workstation(context.Context) (realhost.Host, error) { return workstation{}, nil }

func TestTheWorkstationIsSearchedForCopies(t *testing.T) {
	copies := New(&record.Recorder{}, onlyWorkstation{}, onlyWorkstation{}).Copies(t.Context())
	if len(copies) != 1 || copies[0].Host != "workstation" || !strings.Contains(copies[0].Error, io.ErrUnexpectedEOF.Error()) {
		t.Errorf("got %+v, want the workstation's error", copies)
	}
}
