//go:build linux

package container

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/moby/moby/client"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// ErrUnfit is wrapped by errors about an engine that is reachable but cannot run hosts. Sweep can still use such an engine.
var ErrUnfit = errors.New("the Docker engine cannot run hosts")

const portsHint = "run firedrill on the engine's machine and network (docker run --network host); drills with --cluster do not require this"

// connectUsableEngine connects to an engine and checks that it can run hosts with these options. System containers need only the engine's
// API. Other hosts publish ports on the engine's 127.0.0.1, which this process must be able to reach.
func (o Options) connectUsableEngine(ctx context.Context, limit time.Duration) (*engine, error) {
	needsPorts := !o.onlyRealHosts()
	if host := remoteEngine(); needsPorts && host != "" {
		return nil, hint.Add(fmt.Errorf("%w: %s, from %s, is on another machine, so firedrill cannot reach the hosts' ports",
			ErrChosen, host, client.EnvOverrideHost), portsHint)
	}
	e, err := connect(ctx, limit)
	if err != nil {
		return nil, err
	}
	err = e.checkPlatform()
	if err == nil && needsPorts {
		err = e.checkPorts(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, e.close())
	}
	return e, nil
}

// remoteEngine returns the chosen engine if it is valid and on another machine, and "" otherwise.
func remoteEngine() string {
	if places, err := endpoints(); err == nil && places[0].isRemote() {
		return places[0].host
	}
	return ""
}

// checkPlatform fails if our binary cannot run on the engine.
func (e *engine) checkPlatform() error {
	if e.version.Os == runtime.GOOS && e.version.Arch == runtime.GOARCH {
		return nil
	}
	return hint.Add(fmt.Errorf("%w: %s runs %s/%s, but the firedrill binary, which also runs on the hosts, is for %s/%s",
		ErrUnfit, e.host, e.version.Os, e.version.Arch, runtime.GOOS, runtime.GOARCH),
		"use a firedrill built for %s/%s", e.version.Os, e.version.Arch)
}

// checkPorts fails if we cannot reach the ports that the engine publishes.
func (e *engine) checkPorts(ctx context.Context) error {
	switch {
	case e.isHere(ctx):
		return nil
	case ctx.Err() != nil:
		return fmt.Errorf("inspect the bridge network of the engine at %s: %w", e.host, context.Cause(ctx))
	case !strings.HasPrefix(e.host, "unix:"):
		return hint.Add(fmt.Errorf("%w: the networks of %s are not on this machine, so firedrill cannot reach the hosts' ports", ErrUnfit, e.host), portsHint)
	case runsInContainer():
		return hint.Add(fmt.Errorf("%w: firedrill runs in a container, and cannot reach the ports that %s publishes", ErrUnfit, e.host), portsHint)
	}
	return nil // a rootless engine, or one in a VM, forwards its ports to this machine
}

// mayBeApartFromEngine reports whether the engine may see different files and devices than this process. The result is not
// definite, because firedrill and the engine may run in the same container.
func mayBeApartFromEngine() bool { return runsInContainer() || remoteEngine() != "" }

// runsInContainer reports whether firedrill runs in a container of Docker or Podman.
func runsInContainer() bool {
	return slices.ContainsFunc([]string{"/.dockerenv", "/run/.containerenv"}, func(file string) bool {
		_, err := os.Stat(file)
		return err == nil
	})
}

// isHere reports whether the engine shares this process's network namespace, and thus its 127.0.0.1. It looks for the engine's
// bridge among the local interfaces. Comparing subnets would not be enough, because a container on that bridge is in the same
// subnet.
func (e *engine) isHere(ctx context.Context) bool {
	const nameOption = "com.docker.network.bridge.name"
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	bridge, err := e.api.NetworkInspect(ctx, "bridge", client.NetworkInspectOptions{})
	if err != nil {
		return false
	}
	ours, err := net.InterfaceByName(bridge.Network.Options[nameOption])
	if err != nil {
		return false
	}
	addresses, err := ours.Addrs()
	if err != nil {
		return false
	}
	for _, address := range addresses {
		for _, config := range bridge.Network.IPAM.Config {
			if prefix, err := netip.ParsePrefix(address.String()); err == nil && config.Subnet.Contains(prefix.Addr()) {
				return true
			}
		}
	}
	return false
}
