//go:build linux

package process

import (
	"context"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/optional"
)

var _ optional.MovingRack = (*rack)(nil)

// Move gives a host that is off the block's next address. Any process can listen at any loopback address, so the block
// holds etcd's ports at the old one from then on, and never answers there.
func (k *rack) Move(_ context.Context, host string) error {
	return k.hosts.Move(host, func(old string, taken int) (string, error) {
		holds, err := listenEtcdPorts(old)
		if err != nil {
			return "", fmt.Errorf("reserve the old address: %w", err)
		}
		k.block.holds = append(k.block.holds, holds...)
		return k.findAddress(taken)
	})
}
