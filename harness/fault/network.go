package fault

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// onNetwork is embedded by faults of the network.
type onNetwork struct{}

// Needs requires hosts that support network faults.
func (onNetwork) Needs() harness.Faultable { return harness.Faultable{Network: true} }

// Partition isolates the selected hosts from all other hosts, including hosts that are provisioned later. The selected hosts
// can still reach each other, and clients can reach them.
type Partition struct {
	onNetwork
	Who       harness.Selector
	Direction harness.Direction // with Inbound, the hosts can send but not receive
	Apart     bool              // they do not reach each other either
}

func (f Partition) String() string {
	text := fmt.Sprintf("isolate %s from the other hosts", f.Who.Words())
	if f.Apart {
		text += " and from each other"
	}
	if f.Direction != harness.BothWays {
		text += fmt.Sprintf(", %s only", f.Direction)
	}
	return text
}

// Inject cuts the links.
func (f Partition) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	link := harness.LinkFault{Cut: true, Direction: f.Direction}
	hosts, err := s.Select(ctx, f.Who)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f, err)
	}
	var names []string // selected once, because the leader may change
	for _, h := range hosts {
		names = append(names, h.Name())
		if !f.Apart {
			link.Except = append(link.Except, h.PeerAddress())
		}
	}
	return impair(ctx, s, f, harness.Hosts(names...), harness.Impairment{Link: &link})
}

// CutClients cuts hosts off from etcd's clients, and from the operator's machine. Members still reach each other.
type CutClients struct {
	onNetwork
	Who harness.Selector
}

func (f CutClients) String() string { return fmt.Sprintf("isolate %s from the clients", f.Who.Words()) }

// Inject cuts the links.
func (f CutClients) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return impair(ctx, s, f, f.Who, harness.Impairment{Link: &harness.LinkFault{Cut: true, Clients: true}})
}

// DelayLinks adds latency, in each direction, between the selected hosts and the other hosts.
type DelayLinks struct {
	onNetwork
	Who harness.Selector
	By  time.Duration
}

func (f DelayLinks) String() string {
	return fmt.Sprintf("delay the network traffic of %s by %v each way", f.Who.Words(), f.By)
}

// Inject delays the links.
func (f DelayLinks) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return impair(ctx, s, f, f.Who, harness.Impairment{Link: &harness.LinkFault{Delay: f.By}})
}

// LosePackets drops a percentage of the packets between the selected hosts and the other hosts. TCP retransmits them, so etcd
// sees delays.
type LosePackets struct {
	onNetwork
	Who     harness.Selector
	Percent int
}

func (f LosePackets) String() string {
	return fmt.Sprintf("drop %d%% of the network packets of %s", f.Percent, f.Who.Words())
}

// Inject makes the links lossy.
func (f LosePackets) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return impair(ctx, s, f, f.Who, harness.Impairment{Link: &harness.LinkFault{Loss: f.Percent}})
}

// FlapLinks cuts hosts off from the other hosts and connects them again, until they are healed.
type FlapLinks struct {
	onNetwork
	Who   harness.Selector
	Every time.Duration // how long the links stay down, and then up
}

func (f FlapLinks) String() string {
	return fmt.Sprintf("make the network links of %s flap: %v down, %[2]v up", f.Who.Words(), f.Every)
}

// Inject begins the flapping.
func (f FlapLinks) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return impair(ctx, s, f, f.Who, harness.Impairment{Link: &harness.LinkFault{Flap: f.Every}})
}

func impair(ctx context.Context, s harness.Strike, f fmt.Stringer, who harness.Selector, i harness.Impairment) ([]string, error) {
	i.Text = f.String()
	return onEachHost(ctx, s, f, who, func(ctx context.Context, h harness.Host) error {
		if h, ok := h.(harness.Impairable); ok {
			return h.Impair(ctx, i)
		}
		return errors.New("this runtime does not support network or disk faults")
	})
}
