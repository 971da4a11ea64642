package fault

import (
	"context"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// onEachHost calls damage for all selected hosts in parallel, and waits for the calls. It returns the hosts' names even if a call
// fails.
func onEachHost(
	ctx context.Context, s harness.Strike, f fmt.Stringer, who harness.Selector, damage func(context.Context, harness.Host) error,
) ([]string, error) {
	hosts, err := s.Select(ctx, who)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f, err)
	}
	if len(hosts) == 0 {
		return nil, fmt.Errorf("%s: %s selects no host, so nothing would be damaged", f, who)
	}
	var names []string
	for _, h := range hosts {
		names = append(names, h.Name())
	}
	return names, crew.Do(hosts, func(h harness.Host) error {
		if err := damage(ctx, h); err != nil {
			return fmt.Errorf("%s: on %s: %w", f, h.Name(), err)
		}
		return nil
	})
}
