//go:build linux

package container

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"slices"

	"github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/optional"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

var _, _ optional.MovingRack = (*rack)(nil), (*realRack)(nil)

// Move assigns the subnet's next address to a powered-off host. The published port stays the same, because the engine cannot
// change it.
func (k *rack) Move(ctx context.Context, host string) error {
	return k.hosts.Move(host, func(at place, taken int) (_ place, err error) {
		if at.address, err = k.nextAddress(taken); err != nil {
			return at, err
		}
		api := k.runtime.engine.api
		name := k.containerName(host)
		if _, err := api.NetworkDisconnect(ctx, k.network, client.NetworkDisconnectOptions{Container: name}); err != nil {
			return at, fmt.Errorf("disconnect the container %s from its network: %w", name, err)
		}
		endpoint := &network.EndpointSettings{IPAMConfig: &network.EndpointIPAMConfig{IPv4Address: at.address}}
		if _, err := api.NetworkConnect(ctx, k.network, client.NetworkConnectOptions{Container: name, EndpointConfig: endpoint}); err != nil {
			return at, fmt.Errorf("connect the container %s at %s: %w", name, at.address, err)
		}
		return at, nil
	})
}

// newAddresses is the range for system containers whose address changes. RFC 5737 reserves it for documentation.
var newAddresses = netip.MustParsePrefix("203.0.113.0/24")

// Move assigns a powered-off host the next address in newAddresses that the cluster has never used. These addresses exist only
// inside the tunnel between the drill's machines, so the engine's network is unchanged.
func (k *realRack) Move(ctx context.Context, host string) error {
	return k.hosts.Move(host, func(at place, _ int) (place, error) {
		for taken := true; taken; {
			k.moved++
			at.address = nth(newAddresses, k.moved)
			taken = slices.ContainsFunc(k.machines, func(m layout.Member) bool { return m.Address == at.address }) ||
				k.cluster.Serves(at.address.String())
		}
		return at, k.runtime.engine.putFile(ctx, k.containerName(host), realhost.AddressPath, at.address.String())
	})
}

// current returns the machines at the addresses that they have now.
func (k *realRack) current() []layout.Member {
	machines := slices.Clone(k.machines)
	for i, m := range machines {
		if at, ok := k.hosts.Place(m.Host); ok {
			machines[i] = m.At(at.address)
		}
	}
	return machines
}

// putFile writes a file for root into a container, which need not run.
func (e *engine) putFile(ctx context.Context, container, path, text string) error {
	content, stop := stream(func(w io.Writer) error {
		out := tar.NewWriter(w)
		headerErr := out.WriteHeader(&tar.Header{Name: "." + path, Mode: 0o600, Size: int64(len(text))})
		_, err := io.WriteString(out, text)
		return errors.Join(headerErr, err, out.Close())
	})
	defer stop()
	if _, err := e.api.CopyToContainer(ctx, container, client.CopyToContainerOptions{DestinationPath: "/", Content: content}); err != nil {
		return fmt.Errorf("write %s in the container %s: %w", path, container, err)
	}
	return nil
}
