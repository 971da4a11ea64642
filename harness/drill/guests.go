package drill

import (
	"context"
	"errors"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
)

// isolatedRack is a rack that can say how well its hosts are kept from this machine.
type isolatedRack interface {
	CheckNetworkIsClosed(ctx context.Context) error
	WhyConfined() string
}

// guestRuntime builds the rack of a game day with invited players. It refuses a rack from which they might reach this machine.
type guestRuntime struct {
	runtime harness.Runtime
	warn    func(text string)
}

func (g guestRuntime) Name() string { return g.runtime.Name() }

// Build returns an empty rack, so a refusal comes before any host exists.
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
