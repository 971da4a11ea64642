package drill

import (
	"context"
	"errors"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
)

// isolatedRack is a harness.Rack that can report how well its hosts are isolated from this machine.
type isolatedRack interface {
	CheckNetworkIsClosed(ctx context.Context) error
	WhyConfined() string
}

// guestRuntime wraps the runtime of a game day with invited players. It fails if the players might reach this machine from the
// hosts.
type guestRuntime struct {
	runtime harness.Runtime
	warn    func(text string)
}

func (g guestRuntime) Name() string { return g.runtime.Name() }

// Build prepares a harness.Rack, and checks its isolation before any host is started.
func (g guestRuntime) Build(ctx context.Context, drill string) (harness.Rack, error) {
	rack, err := g.runtime.Build(ctx, drill)
	if err != nil {
		return nil, err
	}
	if err := g.checkIsolation(ctx, rack); err != nil {
		closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), hostsDeadline)
		defer cancel()
		return nil, errors.Join(fmt.Errorf("players cannot be invited: %w", err), rack.Close(closing, false))
	}
	return rack, nil
}

func (g guestRuntime) checkIsolation(ctx context.Context, rack harness.Rack) error {
	isolated, ok := rack.(isolatedRack)
	if !ok {
		return errors.New("only system containers (--cluster) are isolated from this machine")
	}
	if why := isolated.WhyConfined(); why != "" {
		g.warn("the invited players will be root on hosts without a user namespace, because " + why)
	}
	return isolated.CheckNetworkIsClosed(ctx)
}
