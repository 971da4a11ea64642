package status

import (
	"context"
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

const (
	mebibyte policy.Size = 1 << 20
	// smallSize is the size below which a restore takes about as long as that of an empty database.
	smallSize = 16 * mebibyte
)

// RehearsedSize returns the size of the backup in whole MiB, according to the rehearsal that decides the status, or 0.
func (p *Plan) RehearsedSize(ctx context.Context, stored *results.Collection, now time.Time) (policy.Size, error) {
	if p.Backups.Path == "" || p.isExample() {
		return 0, nil
	}
	s := &Status{Time: now, plan: p, stored: stored}
	rehearsal := s.rehearsalRequirement()
	if err := s.decide(ctx, rehearsal); err != nil {
		return 0, err
	}

	run := rehearsal.decision.run
	if run == nil || run.Rehearsal.Snapshot == nil {
		return 0, nil
	}
	return max((policy.Size(run.Rehearsal.Source.Bytes)+mebibyte/2)/mebibyte, 1) * mebibyte, nil
}

// withRehearsedSize returns a plan that requires a restore at the size of its backup, unless that is small.
func (p *Plan) withRehearsedSize(size policy.Size) *Plan {
	if size < smallSize || (size <= p.Size && p.RTO > 0) {
		return p
	}
	raised := *p
	raised.Size = size
	raised.hasRehearsedSize = true
	return &raised
}

// policyCommand returns the command that measures the required size.
func (s *Status) policyCommand() string {
	p := s.plan
	if p.hasRehearsedSize && !p.HasOwnData && (p.HasSizes || !s.hasDefaultResults()) {
		return p.command(fmt.Sprintf("policy --sizes %dMiB", p.Size/mebibyte))
	}
	return p.command("policy")
}

// sizeAdvice says how `firedrill policy` gets the size of the backup, if the plan has chosen a different one.
func (p *Plan) sizeAdvice() string {
	switch {
	case !p.hasRehearsedSize:
	case p.HasOwnData:
		return fmt.Sprintf("your backup has %s; `preload-from` in %s must name a snapshot of about that size", p.Size, p.Path)
	case p.HasSizes:
		return fmt.Sprintf("your backup has %s; remove `sizes` from %s, and `firedrill policy` follows the last rehearsal", p.Size, p.Path)
	}
	return ""
}
