package harness

import (
	"context"
	"fmt"
)

// Fault damages a cluster and leaves it damaged. It is a plain value that prints as its action, e.g. "ruin the data
// directory on every host but m1".
type Fault interface {
	fmt.Stringer
	// Inject damages its targets and returns the names of their hosts once the damage has taken effect. An error means
	// that the harness could not do it.
	Inject(ctx context.Context, s Strike) ([]string, error)
}

// Strike is the input of a fault at the moment of disaster.
type Strike interface {
	// Select resolves a selector against the cluster as it is now.
	Select(ctx context.Context, who Selector) ([]Host, error)
	// Render renders a template for a host, as a step's text (see Desk): a fault that uses etcd's own tools needs the
	// certificates too.
	Render(text, on string) (string, error)
	// AwaitBackup waits until the site's backup job has begun and finished a backup that verifies. It is an error if
	// there is no such job.
	AwaitBackup(ctx context.Context) error
}
