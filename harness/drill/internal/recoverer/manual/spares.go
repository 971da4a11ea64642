package manual

import (
	"context"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// prepareSpares orders as many clean hosts as were lost or are off, so that their addresses are
// known before the recovery needs them.
func (r *Recovery) prepareSpares(ctx context.Context) error {
	missing := 0
	for _, name := range r.site.Cluster.Initial {
		if h := r.site.Hosts.Named(name); h == nil || site.IsOff(ctx, h) {
			missing++
		}
	}
	// A team may have ordered hosts before anything was broken.
	names := make([]string, missing)
	known := r.site.Hosts.EverKnown()
	number := len(r.site.Cluster.Initial)
	for i := range names {
		for names[i] == "" || slices.Contains(known, names[i]) {
			number++
			names[i] = harness.HostName(number)
		}
	}
	r.mu.Lock()
	r.spares = names
	r.mu.Unlock()
	return crew.Do(names, func(name string) error { return r.site.OrderNew(ctx, name) })
}

// claimSpare claims the named spare host, and reports whether it was available.
func (r *Recovery) claimSpare(name string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Contains(r.spares, name) || r.taken[name] {
		return false
	}
	r.taken[name] = true
	return true
}

// Unused returns the spare hosts that nobody ordered, or started etcd on.
func (r *Recovery) Unused() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(r.spares), func(name string) bool { return r.taken[name] || slices.Contains(r.started, name) })
}

// releaseSpares removes from the site each spare host that never ran etcd.
func (r *Recovery) releaseSpares() {
	starts := r.recorder.Evidence().Starts
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, name := range r.spares {
		if !slices.ContainsFunc(starts, func(start harness.HostStart) bool { return start.Host == name }) {
			r.site.Hosts.Forget(name)
		}
	}
}
