package record

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/diskspace"
)

// What etcd says of its usage hides what it does not like.
func TestLastLinesOmitUsage(t *testing.T) {
	l, err := newHostLog(t.TempDir(), "m1", unchanged, func(error) {}, func() {})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if got := l.Last(3); got != "(the log is empty)" {
		t.Errorf("%q", got)
	}
	for range 2 {
		if _, err := l.Write([]byte("flag -x: no\nUsage:\n\n  etcd [flags]\n    Start it.\n\n")); err != nil {
			t.Fatal(err)
		}
	}
	if got := l.Last(3); got != "flag -x: no" {
		t.Errorf("%q", got)
	}
}

// An etcd that finds no space on its disk is told of, once its last words are there.
func TestFullDiskInLogIsReported(t *testing.T) {
	told := 0
	var l *HostLog
	l, err := newHostLog(t.TempDir(), "m1", unchanged, func(err error) { t.Error(err) }, func() {
		if told++; !diskspace.IsFullIn(l.Last(1)) {
			t.Errorf("the last line is %q", l.Last(1))
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if _, err := l.Write([]byte(`{"msg":"mvcc: database space exceeded"}` + "\n")); err != nil || told != 0 {
		t.Errorf("a quota is etcd's own: %d, %v", told, err)
	}
	if _, err := l.Write([]byte(`{"msg":"write /var/lib/etcd/member/wal/0.tmp: no space left on device"}` + "\n")); err != nil || told != 1 {
		t.Errorf("%d, %v", told, err)
	}
}

// The line is seen wherever the stream was cut, and what never
// comes is not waited for when the drill ends.
func TestAwaitPeerPort(t *testing.T) {
	l, err := newHostLog(t.TempDir(), "m1", unchanged, func(error) {}, func() {})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	over, end := context.WithCancel(t.Context())
	end()
	if err := l.AwaitPeerPort(over, time.Minute); !errors.Is(err, context.Canceled) {
		t.Errorf("the drill has ended: %v", err)
	}
	for _, part := range []string{`{"msg":"serving peer`, ` traffic"}` + "\n", `{"msg":"serving peer traffic"}` + "\n"} {
		if _, err := l.Write([]byte(part)); err != nil {
			t.Fatal(err)
		}
	}
	select {
	case <-l.peering:
	default:
		t.Error("it was not seen")
	}
	if err := l.AwaitPeerPort(t.Context(), time.Minute); err != nil {
		t.Error(err)
	}
	if err := (*HostLog)(nil).AwaitPeerPort(t.Context(), time.Minute); err != nil {
		t.Errorf("of no host: %v", err)
	}
}

func TestElectionsAreCountedAcrossWrites(t *testing.T) {
	l, err := newHostLog(t.TempDir(), "m1", unchanged, func(err error) { t.Error(err) }, func() {})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for _, text := range []string{"1 is starting a new election", " at term 2\n1 is starting a n", "ew election at term 2\n", "1 became leader\n"} {
		if _, err := l.Write([]byte(text)); err != nil {
			t.Fatal(err)
		}
	}
	if got := l.Elections(); got != 2 {
		t.Errorf("%d elections, want 2", got)
	}
}
