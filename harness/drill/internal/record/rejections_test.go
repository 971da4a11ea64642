package record

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestOnlyTheLastRejectionIsQuotedAndMasked(t *testing.T) {
	r := &Recorder{}
	if err := r.Open(t.TempDir(), "test", time.Now(), func(harness.Event) {}); err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	r.Passwords.Learn("ETCDCTL_PASSWORD=hunter2")
	log, err := r.Log("m2")
	if err != nil {
		t.Fatal(err)
	}
	const entries = `{"level":"warn","msg":"rejecting member add request; not enough healthy members"}
{"level":"warn","caller":"etcdhttp/peer.go:150","msg":"failed to promote a member","member-id":"7","error":"auth: hunter2"}
{"level":"warn","msg":"failed to reach the peer URL","error":"connection refused"}
{"level":"warn","msg":"rejected connection on peer endpoint","error":"EOF"}
`
	if _, err := io.WriteString(log, entries); err != nil {
		t.Fatal(err)
	}

	got := r.rejections()
	if len(got) != 1 || got[0].Host != "m2" || !strings.HasPrefix(got[0].Message, "failed to promote a member: auth: ") || strings.Contains(got[0].Message, "hunter2") {
		t.Errorf("got %+v, want the failed promotion on m2, without the password", got)
	}
}

func TestTheFirstErrorIsMasked(t *testing.T) {
	r := &Recorder{}
	r.Passwords.Learn("ETCDCTL_PASSWORD=hunter2")
	got := r.Shortened(harness.StepFailure{Output: "tar: hunter2: Cannot open\ntar: Error is not recoverable\n"}, unchanged).FirstError
	if !strings.HasSuffix(got, "Cannot open") || strings.Contains(got, "hunter2") {
		t.Errorf("got %q, want the first line without the password", got)
	}
}
