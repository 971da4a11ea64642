//go:build linux

package container

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// createNetwork creates a drill's network on the first free subnet in among. It tries each in turn, because only the engine
// knows which are in use, and other drills may be choosing at the same time. If closed is true, this machine gets no address in
// the network and no route to it.
func (e *engine) createNetwork(ctx context.Context, name string, labels map[string]string, among []netip.Prefix, closed bool) (netip.Prefix, error) {
	making, cancel := creationContext(ctx)
	defer cancel()
	var last error
	for _, subnet := range among {
		if ctx.Err() != nil {
			return netip.Prefix{}, context.Cause(ctx)
		}
		//nolint:staticcheck // its successor, network.New, takes no name and chooses the engine by itself
		_, last = e.provider.CreateNetwork(making, testcontainers.NetworkRequest{
			Name: name, Driver: testcontainers.Bridge, Labels: labels, Internal: closed,
			IPAM: &network.IPAM{Config: []network.IPAMConfig{{Subnet: subnet, Gateway: nth(subnet, 1)}}},
		})
		if last == nil {
			return subnet, nil
		}
		if !isTaken(last) {
			break
		}
	}
	return netip.Prefix{}, fmt.Errorf("create the network %s: %w", name, last)
}

// isTaken reports whether the engine rejected a subnet because another network uses it. There is no error code, so it matches
// the message. Docker's messages are in github.com/moby/moby/v2/daemon/libnetwork (ipamapi.ErrPoolOverlap, and the bridge
// driver's check of other bridges), Podman's in go.podman.io/common/libnetwork/internal/util/validate.go.
func isTaken(err error) bool {
	words := strings.ToLower(err.Error())
	return strings.Contains(words, "overlap") || strings.Contains(words, "already used on the host")
}

// leavingLimit is how long to retry removing a network. The engine disconnects removed containers asynchronously.
const (
	leavingLimit    = 10 * time.Second
	leavingInterval = 50 * time.Millisecond
)

// removeNetwork removes a network. One that does not exist is not an error.
func (e *engine) removeNetwork(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(ctx, leavingLimit)
	defer cancel()
	err := wait.UntilOr(ctx, leavingInterval, "all containers have disconnected", func(ctx context.Context) (bool, string, error) {
		_, err := e.api.NetworkRemove(ctx, name, client.NetworkRemoveOptions{})
		switch {
		case err == nil, errdefs.IsNotFound(err):
			return true, "", nil
		case strings.Contains(err.Error(), "active endpoints"):
			return false, err.Error(), nil
		}
		return false, "", err
	})
	if err != nil {
		return fmt.Errorf("remove the network %s: %w", name, err)
	}
	return nil
}
