package sitetest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/plain"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/pace"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// Host is a fake harness.Host with in-memory files.
type Host struct {
	harness.Host // nil: a test that needs another method fails
	Files        map[string]string
	Off, Gone    bool
	Idle         bool // no etcd runs on it
	PowersOn     error
	// Takes is how long provisioning takes. If it is 0, the host is one of the initial hosts.
	Takes time.Duration
	// Answers returns the output of a script that is passed to Run.
	Answers func(script string) (harness.Output, error)
	// Event reports an event on the host.
	Event func(harness.HostEvent)
	// Extended, if set, is what the site gets: a type that embeds this host and adds methods.
	Extended harness.Host

	name string
}

// New returns a host with no files.
func New(name string) *Host {
	return &Host{name: name, Files: map[string]string{}, Answers: func(string) (harness.Output, error) { return harness.Output{}, nil }}
}

// Name is the host's name.
func (h *Host) Name() string { return h.name }

// PeerAddress returns an address derived from the host's name.
func (h *Host) PeerAddress() string { return "10.0.0." + strings.TrimPrefix(h.name, "m") }

// ClientAddress returns an address derived from the host's name.
func (h *Host) ClientAddress() string { return "127.7.1." + strings.TrimPrefix(h.name, "m") + ":2379" }

func (h *Host) there() error {
	switch {
	case h.Gone:
		return fmt.Errorf("%s: %w", h.name, harness.ErrHostGone)
	case h.Off:
		return fmt.Errorf("%s: %w", h.name, harness.ErrHostOff)
	}
	return nil
}

// Etcd reports a running etcd, unless the host is off, gone or idle.
func (h *Host) Etcd(context.Context) (harness.EtcdState, error) {
	if err := h.there(); err != nil || h.Idle {
		return harness.EtcdState{}, err
	}
	return harness.EtcdState{PID: 9, Manifest: true}, nil
}

// Run returns the result of Answers.
func (h *Host) Run(_ context.Context, script string) (harness.Output, error) {
	if err := h.there(); err != nil {
		return harness.Output{}, err
	}
	return h.Answers(script)
}

// Download reads a file.
func (h *Host) Download(_ context.Context, path string, w io.Writer) error {
	text, ok := h.Files[path]
	if !ok {
		return fs.ErrNotExist
	}
	_, err := io.Copy(w, strings.NewReader(text))
	return err
}

// PowerOn returns PowersOn.
func (h *Host) PowerOn(context.Context) error { return h.PowersOn }

// rack is a fake runtime that can provision only the hosts in the map.
type rack map[string]*Host

func (rack) Name() string                                          { return "test" }
func (r rack) Build(context.Context, string) (harness.Rack, error) { return r, nil }
func (rack) HowToEnter(string) string                              { return "" }
func (rack) Close(context.Context, bool) error                     { return nil }
func (r rack) Provision(ctx context.Context, spec harness.HostSpec) (harness.Host, error) {
	h, ok := r[spec.Name]
	if !ok {
		return nil, fmt.Errorf("there is no %s", spec.Name)
	}
	if h.Takes > 0 {
		if err := wait.For(ctx, h.Takes); err != nil {
			return nil, err
		}
	}
	h.Event = spec.Event
	return cmp.Or[harness.Host](h.Extended, h), nil
}

// Site is a site.Site that collects the texts of its events in Said.
type Site struct {
	*site.Site
	Said  []string
	Ended error // why the drill would have ended; nil: it goes on

	closed bool
}

// Build returns a site with these hosts, on which the cluster was created. It takes backups if every is
// not 0.
func Build(t *testing.T, every time.Duration, hosts ...*Host) *Site {
	t.Helper()
	s := &Site{}
	all := rack{}
	names := []string{}
	for _, h := range hosts {
		all[h.name] = h
		if h.Takes == 0 {
			names = append(names, h.name)
		}
	}
	recorder := &record.Recorder{
		NoSpace: func(string) {},
		Broke:   func(_ string, err error) { s.Ended = err },
	}
	if err := recorder.Open(t.TempDir(), "test", time.Now(), func(e harness.Event) { s.Said = append(s.Said, e.Text) }); err != nil {
		t.Fatal(err)
	}
	recorder.Begin(harness.Evidence{})
	s.Site = site.New(recorder, site.Cluster{Initial: names, Pace: pace.Of(make([][]string, len(names))...)}, harness.BackupJob{Every: every}, plain.New)
	if err := s.Backups.Open(t.Context(), "", ""); err != nil {
		t.Fatal(err)
	}
	if err := s.Hosts.Build(t.Context(), all); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close(t) })
	return s
}

// Close closes the backups and the record, unless they are closed. The end of the test does so too.
func (s *Site) Close(t *testing.T) {
	t.Helper()
	if s.closed {
		return
	}
	s.closed = true
	if err := errors.Join(append(s.Recorder.Close(), s.Backups.Close(context.Background(), false))...); err != nil {
		t.Error(err)
	}
}

// Marks records the given milestones, one second apart.
func (s *Site) Marks(marks ...harness.Mark) {
	for i, m := range marks {
		s.Recorder.MarkAt(m, time.Duration(i+1)*time.Second)
	}
}

// Keep stores a fake backup as if the backup job had taken it.
func (s *Site) Keep(t *testing.T, b harness.Backup) {
	t.Helper()
	at, err := store.Open(t.Context(), s.Backups.Store.Dir, store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	content := []byte("the content of " + b.Name)
	kept, err := at.Put(t.Context(), b.Name, int64(len(content)), bytes.NewReader(content))
	if err != nil {
		t.Fatal(err)
	}
	if err := at.Close(); err != nil {
		t.Error(err)
	}
	b.Bytes = kept.Bytes
	b.SHA256 = kept.SHA256
	s.Backups.Add(b)
}
