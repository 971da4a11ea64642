package site

import (
	"context"
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/fault"
)

// preparer is a Fault that must write keys in advance, so that every backup contains them.
type preparer interface {
	Prepare(context.Context, harness.Strike) error
}

var _ preparer = fault.DeletePrefix{}

// PrepareFaults lets faults write their keys, before the first backup is taken.
func (s *Site) PrepareFaults(ctx context.Context, faults []harness.Fault) error {
	for _, f := range faults {
		if p, ok := f.(preparer); ok {
			if err := p.Prepare(ctx, strike{site: s, initialOnly: true}); err != nil {
				return fmt.Errorf("prepare the fault: %w", err)
			}
		}
	}
	return nil
}

// SetDeletion records the deletion of fault.DeletePrefix.
func (s strike) SetDeletion(d harness.Deletion) { s.site.Recorder.SetDeletion(d) }

// FetchBefore puts a backup on a host: see backups.BringBefore. harness.FetchBackupBefore calls it.
func (s *Site) FetchBefore(ctx context.Context, on harness.Host, path string, before time.Time, back int) (string, error) {
	return s.Backups.BringBefore(ctx, on.Name(), before, back, func(file string) error { return s.Upload(ctx, on, path, 0o600, file) })
}
