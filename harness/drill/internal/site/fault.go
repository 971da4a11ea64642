package site

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/fault"
)

// Inject applies a fault, records it, and returns the hosts that it damaged. by names who requested the fault, and is "" for
// the scenario's own faults.
func (s *Site) Inject(ctx context.Context, f harness.Fault, by string) (hosts []string, err error) {
	begun := s.Recorder.Now()
	s.Recorder.Say(harness.FaultEvent, "", "%s: %s", cmp.Or(by, "fault"), f)
	hosts, err = f.Inject(ctx, strike{site: s, initialOnly: by == ""})
	took := s.Recorder.Now() - begun
	// A fault that failed halfway has done damage too, unless it found no file to damage.
	if err == nil || (len(hosts) > 0 && !errors.Is(err, fs.ErrNotExist)) {
		s.Recorder.AddFault(harness.FaultRecord{Fault: f.String(), By: by, At: begun, Hosts: hosts, Took: took, LogRemoved: RemovesLog(f)})
	}
	if err == nil {
		s.Recorder.SayRoutine(harness.FaultEvent, "", "in effect on %s after %d ms", strings.Join(hosts, ", "), took.Milliseconds())
	}
	return hosts, err
}

// RemovesLog reports whether a fault leaves a member without the log entries of this drill.
func RemovesLog(f harness.Fault) bool {
	switch f.(type) {
	case fault.WipeData, fault.RemoveWALSegment: // all of the drill's entries fit into one segment
		return true
	}
	return false
}

// strike implements harness.Strike, the interface through which a fault acts on the site.
type strike struct {
	site *Site
	// initialOnly excludes hosts that a team created before the fault, because nothing runs on them.
	initialOnly bool
}

func (s strike) Render(text, on string) (string, error) { return s.site.Hosts.Render(text, on) }
func (s strike) AwaitBackup(ctx context.Context) error  { return s.site.Backups.AwaitAnother(ctx) }
func (s strike) AddWitness()                            { s.site.Recorder.AddWitness() }

func (s strike) Select(ctx context.Context, who harness.Selector) ([]harness.Host, error) {
	hosts := slices.DeleteFunc(s.site.Hosts.Present(), func(h harness.Host) bool {
		return s.initialOnly && !slices.Contains(s.site.Cluster.Initial, h.Name())
	})
	return s.site.Hosts.Client().Select(ctx, hosts, who)
}
