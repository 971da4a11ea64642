package harness

import (
	"context"
	"fmt"
)

// Fault damages a cluster and leaves it damaged. It is a plain value whose String method describes the damage, such as "corrupt
// the data directory on every host but m1".
type Fault interface {
	fmt.Stringer
	// Inject damages its targets and returns the names of their hosts once the damage has taken effect. An error means
	// that the harness could not do it.
	Inject(ctx context.Context, s Strike) ([]string, error)
}

// Strike gives a Fault access to the cluster while the fault is being injected.
type Strike interface {
	// Select resolves a selector against the cluster as it is now.
	Select(ctx context.Context, who Selector) ([]Host, error)
	// Render expands a command template for the host on, like the text of a step (see Desk). Faults use it to run etcd's tools
	// with the right certificates.
	Render(text, on string) (string, error)
	// AwaitBackup waits until the backup job has begun and finished a valid backup. It is an error if there is no such job.
	AwaitBackup(ctx context.Context) error

	// Move powers hosts off, and on again at new addresses.
	Move(ctx context.Context, hosts []Host) error
	// ExpireCertificates replaces a host's certificates with expired ones from the cluster's CA.
	ExpireCertificates(ctx context.Context, h Host) error
	// ReducesQuota reports whether the drill reduces the storage quota.
	ReducesQuota() bool
	// FillQuota writes to key through a host, with the cluster's TLS and login, until the quota is exceeded. It is only for a
	// drill that reduces the quota.
	FillQuota(ctx context.Context, through Host, key string) error

	// SetDeletion records a deletion of keys.
	SetDeletion(Deletion)
	// AddWitness counts a key that a fault has written under WitnessPrefix.
	AddWitness()
}
