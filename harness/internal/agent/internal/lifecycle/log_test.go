//go:build linux

package lifecycle

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestEtcdLog(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log", "etcd.log")
	l := NewLog(path)
	if err := l.Open(); err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	long := strings.Repeat("x", maxLogLine+10)
	l.Consume(strings.NewReader("one\ntwo\n" + long + "\nno end"))
	got, err := l.Fetch(context.Background())
	want := "one\ntwo\n" + long + "\nno end"
	if err != nil || string(got) != want {
		t.Errorf("%d bytes come out, %v; want %d", len(got), err, len(want))
	}
	if kept, _ := os.ReadFile(path); string(kept) != want {
		t.Errorf("the file has %d bytes, want %d", len(kept), len(want))
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Millisecond)
	defer cancel()
	if text, err := l.Fetch(ctx); err == nil {
		t.Errorf("there was more: %q", text)
	}
}

func TestEtcdLogIsBounded(t *testing.T) {
	path := filepath.Join(t.TempDir(), "etcd.log")
	l := NewLog(path)
	if err := l.Open(); err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	const lines = 2*maxLogFile/1000 + 5000
	for i := range lines {
		l.Add(fmt.Appendf(nil, "%0999d\n", i))
	}
	text, err := l.Fetch(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	first, rest, _ := strings.Cut(string(text), "\n")
	kept := strings.Count(rest, "\n")
	if want := fmt.Sprintf("[firedrill: %d lines of etcd's log were dropped here", lines-kept); !strings.HasPrefix(first, want) {
		t.Errorf("it begins with %.90q, want %q", first, want)
	}
	if len(text) > maxLogQueued+1000 || !strings.HasSuffix(rest, fmt.Sprintf("%d\n", lines-1)) {
		t.Errorf("%d bytes were queued, ending in %.20q", len(text), rest[len(rest)-20:])
	}
	for _, name := range []string{path, path + ".1"} {
		if info, err := os.Stat(name); err != nil || info.Size() > maxLogFile || info.Size() == 0 {
			t.Errorf("%s: %v, %v", name, info, err)
		}
	}
	// The directory going away ends the file, not the log.
	if err := os.RemoveAll(filepath.Dir(path)); err != nil {
		t.Fatal(err)
	}
	for i := range maxLogFile/1000 + 1 {
		l.Add(fmt.Appendf(nil, "%0999d\n", i))
	}
	if text, err := l.Fetch(context.Background()); err != nil || len(text) == 0 {
		t.Errorf("without a file: %d bytes, %v", len(text), err)
	}
}
