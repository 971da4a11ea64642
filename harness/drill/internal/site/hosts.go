package site

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/parallel"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/internal/cluster"
	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
	"github.com/etcd-firedrill/firedrill/harness/observe"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// Hosts is every host that a site has, or had.
type Hosts struct {
	// Listeners are called for each event on a host, once it is recorded.
	Listeners []func(harness.HostEvent)

	recorder     *record.Recorder
	cluster      *Cluster
	certificates *Certificates
	rack         harness.Rack
	over         atomic.Bool // the hosts are being removed
	watched      sync.Map    // a harness.DataCopy by host: see DataVanished

	workstation   realhost.Host               // is set when workstationUp has returned
	workstationUp func(context.Context) error // nil: there is no workstation
	noEtcdutl     bool                        // the hosts have an etcd before 3.5

	mu          sync.Mutex                          // guards the rest
	byName      map[string]harness.Host             // nil: the host of this name is gone
	reached     map[string]string                   // where its etcd is, or was, reached from here
	moves       map[string]addressChange            // of the hosts that got a new address
	templates   harness.Desk                        // URLs and flags, and the facts that steps have printed
	forGood     map[harness.Host]bool               // they are off, and no power brings them back
	unreachable map[harness.Host][]harness.DataCopy // see CutOff
	spares      []string                            // clean hosts for a manual recovery
	background  []func()                            // each ends some work, and waits for it
}

func newHosts(recorder *record.Recorder, of *Cluster, certificates *Certificates) *Hosts {
	return &Hosts{
		recorder: recorder, cluster: of, certificates: certificates,
		byName: map[string]harness.Host{}, reached: map[string]string{}, forGood: map[harness.Host]bool{},
		moves: map[string]addressChange{}, unreachable: map[harness.Host][]harness.DataCopy{},
		templates: harness.Desk{
			Token: cmp.Or(of.Given.Token, "etcd-cluster"), TLS: of.Given.TLS,
			Peers: map[string]string{}, Clients: map[string]string{}, Flags: map[string][]string{}, Known: map[string]string{},
		},
	}
}

// Build orders the hosts that the cluster is created on, all at once.
func (hs *Hosts) Build(ctx context.Context, rt harness.Runtime) (err error) {
	if hs.rack, err = rt.Build(ctx, hs.recorder.ID); err != nil {
		return err
	}
	errs := parallel.Map(hs.cluster.Initial, func(name string) error { return hs.provision(ctx, name) })
	if err := errors.Join(errs...); err != nil {
		return err
	}
	for _, name := range hs.cluster.Initial {
		hs.templates.Flags[name] = hs.initialFlags(name)
	}
	if err := hs.Everywhere(ctx, hs.certify); err != nil {
		return err
	}
	if rack, isReal := hs.rack.(realhost.Rack); isReal {
		if err := hs.introduce(ctx); err != nil {
			return err
		}
		hs.startWorkstation(ctx, rack)
	}
	hs.recorder.Mark(harness.Provisioned)
	hs.recorder.SayRoutine(harness.DrillEvent, "", "%s up on the %s runtime", words.Count(len(hs.cluster.Initial), "host"), rt.Name())
	return nil
}

// slowHost is how long a new host may take. If the recovery's deadline passes while one takes longer, that is no fault of
// the recovery: a Kubernetes cluster may have to make a disk and pull an image.
const slowHost = 10 * time.Second

// order orders a new host. Its etcd runs with the flags that every host was created with
// until a step writes others.
func (hs *Hosts) order(ctx context.Context, name string) error {
	if !harness.ValidHostName(name) {
		return fmt.Errorf("%w: order host %q: a name is lower-case letters, digits and -", ErrMistake, name)
	}
	if _, ok := hs.cluster.Member(name); !ok && hs.cluster.Layout != nil {
		return fmt.Errorf("%w: order host %s: the real hosts of this cluster are %s", ErrMistake, name, words.And(hs.cluster.Initial))
	}
	if h := hs.Named(name); h != nil {
		if hs.recorder.Evidence().Interruption != nil && hs.MayPowerOn(h) == nil {
			return nil // the second run of an interrupted recovery orders it again
		}
		if err := hs.giveUp(ctx, h); err != nil {
			return err
		}
	}
	ordered := time.Now()
	if err := hs.provision(ctx, name); err != nil {
		if errors.Is(ctx.Err(), context.DeadlineExceeded) && time.Since(ordered) > slowHost {
			hs.recorder.Broke("", hint.Add(fmt.Errorf("the new host %s was not there after %s: %w", name, time.Since(ordered).Round(time.Second), err), "--within gives the recovery more time"))
		}
		return err
	}
	flags := hs.initialFlags(name)
	hs.mu.Lock()
	defer hs.mu.Unlock()
	hs.templates.Flags[name] = flags
	return nil
}

// provision orders one host and notes its addresses.
func (hs *Hosts) provision(ctx context.Context, name string) error {
	log, err := hs.recorder.Log(name)
	if err != nil {
		return err
	}
	h, err := hs.rack.Provision(ctx, harness.HostSpec{Name: name, Event: hs.hostEvent, Log: log, Faultable: hs.cluster.Faultable})
	if err != nil {
		return err
	}
	hs.noteAddresses(h)
	return nil
}

// noteAddresses notes a host under its name, with its URLs.
func (hs *Hosts) noteAddresses(h harness.Host) {
	name := h.Name()
	hs.mu.Lock()
	defer hs.mu.Unlock()
	hs.byName[name], hs.reached[name] = h, h.ClientAddress()
	if m, ok := hs.cluster.Member(name); ok {
		if address, err := netip.ParseAddr(h.PeerAddress()); err == nil {
			m = m.At(address)
		}
		hs.templates.Peers[name], hs.templates.Clients[name] = m.PeerURL, m.ClientURL
		return
	}
	scheme := hs.cluster.Given.TLS.Scheme()
	hs.templates.Peers[name] = fmt.Sprintf("%s://%s:%d", scheme, h.PeerAddress(), harness.PeerPort)
	hs.templates.Clients[name] = fmt.Sprintf("%s://%s:%d", scheme, h.PeerAddress(), harness.ClientPort)
}

// TearDown removes the hosts. With keep, those stay that can outlive the drill.
func (hs *Hosts) TearDown(ctx context.Context, keep bool) error {
	if hs.rack == nil {
		return nil
	}
	hs.mu.Lock()
	background := hs.background
	hs.mu.Unlock()
	for _, end := range background {
		end()
	}
	if !keep {
		hs.recorder.Quiet()
		hs.recorder.SayRoutine(harness.DrillEvent, "", "the drill is over: its hosts are removed")
		hs.over.Store(true)
	}
	return hs.rack.Close(ctx, keep)
}

// HowToEnter tells a person how to get onto each host.
func (hs *Hosts) HowToEnter() (how []string) {
	for _, h := range hs.Present() {
		how = append(how, hs.rack.HowToEnter(h.Name()))
	}
	if hs.workstationUp != nil {
		how = append(how, hs.rack.HowToEnter(realhost.Workstation))
	}
	return how
}

// Everywhere does something on every host that is present, at once.
func (hs *Hosts) Everywhere(ctx context.Context, do func(context.Context, harness.Host) error) error {
	return errors.Join(parallel.Map(hs.Present(), func(h harness.Host) error { return do(ctx, h) })...)
}

// Named returns the host of this name, nil if it is gone or never was.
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

// EverKnown returns the names of all hosts that there are or were: those that the cluster was
// created on first.
func (hs *Hosts) EverKnown() []string {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	later := slices.Sorted(maps.Keys(hs.byName))
	return append(slices.Clone(hs.cluster.Initial), slices.DeleteFunc(later, func(name string) bool { return slices.Contains(hs.cluster.Initial, name) })...)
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
func (hs *Hosts) Client() cluster.Client {
	return cluster.Client{TLS: hs.certificates.TLS, AgentLost: hs.recorder.Broke}
}

// Select returns those of the present hosts that a selector means.
func (hs *Hosts) Select(ctx context.Context, who harness.Selector) ([]harness.Host, error) {
	return hs.Client().Select(ctx, hs.Present(), who)
}

// Targets are the members of all present hosts, as we reach them.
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

// Reached returns where a host's etcd is, or was, reached from here.
func (hs *Hosts) Reached(host string) string {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	return hs.reached[host]
}

// Evidence returns where each host's etcd is reached, and what is wrong with its manifests.
func (hs *Hosts) Evidence(ctx context.Context) []harness.SiteHost {
	hosts := []harness.SiteHost{}
	var running []harness.Host
	for _, name := range hs.EverKnown() {
		change := hs.moved(name)
		is := harness.SiteHost{Host: name, FormerAddress: change.from, NewAddress: change.to}
		is.PeerURL, is.ClientURL = hs.URLs(name)
		if m, ok := hs.cluster.Member(name); ok {
			is.Member, is.Names = m.Name, strings.Join(namesOf(m, hs.Named(name)), " ")
		}
		if h := hs.Named(name); h != nil {
			state, err := h.Etcd(ctx) // one that is off runs nothing
			hs.NoteLost(h, err)
			if err == nil {
				running = append(running, h)
			}
			is.Problem, is.ProblemKind, is.ByHand = state.Problem, state.ProblemKind, state.ByHand
			if h, ok := h.(harness.Impairable); ok {
				for _, i := range h.Impairments() {
					if text, err := hs.inForce(ctx, name, state, i); err != nil {
						is.DiskError = err.Error()
					} else if text != "" {
						is.Impairments = strings.TrimPrefix(is.Impairments+"; "+text, "; ")
					}
				}
			}
		}
		hosts = append(hosts, is)
	}
	files := parallel.Map(running, func(h harness.Host) string { return etcHosts(ctx, h) })
	for i, is := range hosts {
		if h := hs.Named(is.Host); h != nil {
			hosts[i].Aliases = strings.Join(commonNames(files, h.PeerAddress()), " ")
		}
	}
	return hosts
}
