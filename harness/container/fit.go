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

	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// ErrUnfit is wrapped by errors about an engine that answers and cannot run our hosts. Sweep can still use it.
var ErrUnfit = errors.New("the Docker engine cannot run hosts")

const portsHint = "run firedrill on the engine's machine and network (docker run --network host); drills with --cluster do not require this"

// fitEngine returns an engine that can run the hosts of these options. Real hosts need only the engine's API. Other hosts
// publish their ports on the engine's 127.0.0.1, which must be ours.
func (o Options) fitEngine(ctx context.Context, limit time.Duration) (*engine, error) {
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
	return hint.Add(fmt.Errorf("%w: %s runs %s/%s, but the firedrill binary, which also runs on the hosts, is for %s/%s", ErrUnfit, e.host, e.version.Os, e.version.Arch, runtime.GOOS, runtime.GOARCH),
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
	return nil // an engine in a virtual machine or of an ordinary user, which forwards ports to us
}

// mayBeApartFromEngine reports whether the engine may have other files and devices than ours. A container may also have its own engine.
func mayBeApartFromEngine() bool { return runsInContainer() || remoteEngine() != "" }

// runsInContainer reports whether firedrill runs in a container of Docker or Podman.
func runsInContainer() bool {
	return slices.ContainsFunc([]string{"/.dockerenv", "/run/.containerenv"}, func(file string) bool {
		_, err := os.Stat(file)
		return err == nil
	})
}

// isHere reports whether the engine's bridge is an interface of ours: then its
// 127.0.0.1 is ours too. A container on that bridge has an address of the same
// subnet, but not the bridge.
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
