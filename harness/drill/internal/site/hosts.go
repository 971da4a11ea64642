package site

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/keyring"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/livecluster"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/watchdog"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Hosts creates and tracks the hosts of a drill, including those that were destroyed.
type Hosts struct {
	// Listeners are called for each event on a host, once it is recorded.
	Listeners []func(harness.HostEvent)

	recorder     *record.Recorder
	cluster      *Cluster
	certificates *Certificates
	provider     Provider
	rack         harness.Rack
	installed    Installation
	keyring      *keyring.Keyring
	feed         *feed
	over         atomic.Bool // the hosts are being removed

	mu          sync.Mutex               // guards the rest
	byName      map[string]harness.Host  // nil: the host of this name is gone
	others      map[string]harness.Host  // those without etcd
	reached     map[string]string        // the last client address of each host, as seen from this machine
	moves       map[string]AddressChange // address changes, by host
	addresses   []string                 // current and former addresses of the etcd hosts
	templates   harness.Desk             // URLs and flags, and the facts that steps have printed
	forGood     map[harness.Host]bool    // permanently lost hosts, which cannot be powered on
	unreachable map[harness.Host]bool    // see Site.CutOff
	away        []harness.Host           // see SetAside
	lastAddress map[string]string        // by host, also of those that are gone
}

func newHosts(recorder *record.Recorder, of *Cluster, certificates *Certificates) *Hosts {
	hs := &Hosts{
		recorder: recorder, cluster: of, certificates: certificates, keyring: &keyring.Keyring{},
		byName: map[string]harness.Host{}, reached: map[string]string{}, forGood: map[harness.Host]bool{},
		moves: map[string]AddressChange{}, unreachable: map[harness.Host]bool{}, others: map[string]harness.Host{},
		lastAddress: map[string]string{},
		templates: harness.Desk{
			Token: cmp.Or(of.Given.Token, "etcd-cluster"), TLS: of.Given.TLS,
			Peers: map[string]string{}, Clients: map[string]string{}, Flags: map[string][]string{}, Known: map[string]string{},
		},
	}
	hs.feed = &feed{to: hs}
	return hs
}

// Build provisions the cluster's initial hosts concurrently.
func (hs *Hosts) Build(ctx context.Context, rt harness.Runtime) (err error) {
	if hs.rack, err = rt.Build(ctx, hs.recorder.ID); err != nil {
		return err
	}
	errs := crew.Map(slices.Concat(hs.cluster.Initial, hs.cluster.Others), func(name string) error {
		if slices.Contains(hs.cluster.Others, name) {
			return hs.provisionOther(ctx, name)
		}
		return hs.provision(ctx, name)
	})
	if err := errors.Join(errs...); err != nil {
		return err
	}
	for _, name := range hs.cluster.Initial {
		hs.templates.Flags[name] = hs.provider.InitialFlags(name)
	}
	if err := hs.Everywhere(ctx, hs.provider.Certify); err != nil {
		return err
	}
	if hs.installed, err = hs.provider.Install(ctx, hs.rack); err != nil {
		return err
	}
	hs.templates.TLS = hs.installed.TLS
	maps.Copy(hs.templates.Known, hs.installed.Known)
	hs.recorder.Mark(harness.Provisioned)
	hs.recorder.SayRoutine(harness.DrillEvent, "", "%s up on the %s runtime", words.Count(len(hs.cluster.Initial), "host"), rt.Name())
	return nil
}

// slowHost is how long provisioning a host may take. If it takes longer and the recovery's deadline passes meanwhile, the
// recovery is not to blame: the Kubernetes runtime may have to create a volume and pull an image.
const slowHost = 10 * time.Second

// order provisions a new host for a recovery. Its etcd has the cluster's initial flags until a step changes them.
func (hs *Hosts) order(ctx context.Context, name string) error {
	if !harness.ValidHostName(name) {
		return fmt.Errorf("%w: create host %q: a name must consist of lower-case letters, digits and -", ErrMistake, name)
	}
	if err := hs.provider.CheckNewHost(name); err != nil {
		return fmt.Errorf("%w: create host %s: %w", ErrMistake, name, err)
	}
	if h := hs.Named(name); h != nil {
		if hs.recorder.Evidence().Interruption != nil && hs.MayPowerOn(h) == nil {
			return nil // an interrupted recovery requests the host again in its second run
		}
		if err := hs.destroyLost(ctx, h); err != nil {
			return err
		}
	}
	ordered := time.Now()
	if err := hs.provision(ctx, name); err != nil {
		if errors.Is(ctx.Err(), context.DeadlineExceeded) && time.Since(ordered) > slowHost {
			hs.recorder.Broke("", hint.Add(fmt.Errorf("the new host %s was not ready after %s: %w", name, time.Since(ordered).Round(time.Second), err),
				"increase --within to give the recovery more time"))
		}
		return err
	}
	flags := hs.provider.InitialFlags(name)
	hs.mu.Lock()
	defer hs.mu.Unlock()
	hs.templates.Flags[name] = flags
	return nil
}

// provision creates one host and notes its addresses.
func (hs *Hosts) provision(ctx context.Context, name string) error {
	if _, err := hs.recorder.Log(name); err != nil {
		return err
	}
	h, err := hs.rack.Provision(ctx, harness.HostSpec{Name: name, Event: hs.feed.event, Log: logFeed{hs.feed, name}, Faultable: hs.cluster.Faultable})
	if err != nil {
		return err
	}
	hs.provider.Listen(ctx, h)
	hs.noteAddresses(h)
	return hs.keepIfWanted(ctx, h)
}

// keepIfWanted lets a new host outlive the harness if the cluster is to be kept. It does not wait for the end of the drill,
// because the harness may be killed before that.
func (hs *Hosts) keepIfWanted(ctx context.Context, h harness.Host) error {
	if !hs.cluster.Keep {
		return nil
	}
	return watchdog.Keep(ctx, h)
}

// noteAddresses notes a host under its name, with its URLs.
func (hs *Hosts) noteAddresses(h harness.Host) {
	name := h.Name()
	peer, client := hs.provider.URLs(h)
	address := h.PeerAddress()
	hs.mu.Lock()
	defer hs.mu.Unlock()
	hs.addresses = append(hs.addresses, address)
	hs.lastAddress[name] = address
	hs.byName[name] = h
	hs.reached[name] = h.ClientAddress()
	hs.templates.Peers[name] = peer
	hs.templates.Clients[name] = client
	hs.keyring.Add(h.ClientAddress())
}

// TearDown removes the hosts. If keep is true, hosts that can outlive the drill are left running.
func (hs *Hosts) TearDown(ctx context.Context, keep bool) error {
	if hs.rack == nil {
		return nil
	}
	hs.provider.Close()
	hs.keyring.Close()
	if !keep {
		hs.recorder.Quiet()
		hs.recorder.SayRoutine(harness.DrillEvent, "", "the drill is over: removing its hosts")
		hs.over.Store(true)
	}
	return hs.rack.Close(ctx, keep)
}

// HowToEnter returns instructions for opening a shell on each host.
func (hs *Hosts) HowToEnter() (how []string) {
	for _, h := range hs.WithOthers() {
		how = append(how, hs.rack.HowToEnter(h.Name()))
	}
	for _, name := range hs.installed.OtherMachines {
		how = append(how, hs.rack.HowToEnter(name))
	}
	return how
}

// Everywhere calls do concurrently for every existing host.
func (hs *Hosts) Everywhere(ctx context.Context, do func(context.Context, harness.Host) error) error {
	return crew.Do(hs.Present(), func(h harness.Host) error { return do(ctx, h) })
}

// Named returns the host with this name, or nil if it was destroyed or never existed.
func (hs *Hosts) Named(name string) harness.Host {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	return hs.byName[name]
}

// Present returns the hosts that are not gone, in the order of EverKnown.
func (hs *Hosts) Present() (hosts []harness.Host) {
	for _, name := range hs.EverKnown() {
		if h := hs.Named(name); h != nil {
			hosts = append(hosts, h)
		}
	}
	return hosts
}

// EverKnown returns the names of all hosts, including destroyed ones. The cluster's initial hosts come first.
func (hs *Hosts) EverKnown() []string {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	later := slices.Sorted(maps.Keys(hs.byName))
	return append(slices.Clone(hs.cluster.Initial), slices.DeleteFunc(later, func(name string) bool { return slices.Contains(hs.cluster.Initial, name) })...)
}

// PoweredOn returns the cluster's initial hosts and their replacements, if they are powered on. It excludes spare hosts.
func (hs *Hosts) PoweredOn(ctx context.Context) []harness.Host {
	return slices.DeleteFunc(hs.Present(), func(h harness.Host) bool { return hs.cluster.IsSpare(h.Name()) || IsOff(ctx, h) })
}

// Running returns the hosts whose etcd runs.
func (hs *Hosts) Running(ctx context.Context) (names []string) {
	for _, h := range hs.Present() {
		if state, err := h.Etcd(ctx); err == nil && state.PID != 0 {
			names = append(names, h.Name())
		}
	}
	return names
}

// Client returns the client by which the drill reaches the members.
func (hs *Hosts) Client() livecluster.Client {
	return livecluster.Client{TLS: hs.certificates.TLS, AgentLost: hs.recorder.Broke, KeyOwners: &hs.cluster.KeyOwners}
}

// Select returns the existing hosts that match a selector.
func (hs *Hosts) Select(ctx context.Context, who harness.Selector) ([]harness.Host, error) {
	return hs.Client().Select(ctx, hs.Present(), who)
}

// Targets returns the connection details of the members on all existing hosts.
func (hs *Hosts) Targets() []observe.Target { return hs.Client().Targets(hs.Present()...) }

// Endpoints returns the addresses of targets.
func Endpoints(targets []observe.Target) (endpoints []string) {
	for _, t := range targets {
		endpoints = append(endpoints, t.Endpoint)
	}
	return endpoints
}

// URLs returns the peer URL and the client URL of a host, as other hosts reach it.
func (hs *Hosts) URLs(host string) (peer, client string) {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	return hs.templates.Peers[host], hs.templates.Clients[host]
}

// Reached returns the last known client address of a host's etcd, as seen from this machine.
func (hs *Hosts) Reached(host string) string {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	return hs.reached[host]
}

// LastAddress returns the address that a host has, or had before it was lost.
func (hs *Hosts) LastAddress(host string) string {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	return hs.lastAddress[host]
}

// Rack returns the harness.Rack that provisions the hosts.
func (hs *Hosts) Rack() harness.Rack { return hs.rack }
