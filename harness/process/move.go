//go:build linux

package process

import (
	"context"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/optional"
)

var _ optional.MovingRack = (*rack)(nil)

// Move assigns the next free loopback address to a powered-off host. Any process can bind any loopback address, so to make the
// old address unusable, Move occupies etcd's ports there with listeners that never respond.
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
