package site

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/backups"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/text"
)

// Site is what an on-call engineer has. A procedure gets it, and nothing that leads to the
// ledger.
type Site struct {
	*record.Book
	Cluster
	Certificates
	Liberties
	Backups *backups.Backups
	// Listeners are called for each event on a host, once it is recorded.
	Listeners []func(harness.HostEvent)

	rack harness.Rack
	over atomic.Bool // the hosts are being removed

	mu         sync.Mutex // guards the rest
	clients    Clients    // nil: no client has begun yet, or all have ended
	kubernetes Kubernetes // nil: none runs on the cluster
	stopped    bool       // its controllers, by the recovery
	desk       harness.Desk
	inventory
	loss
}

// inventory is every host that there is, or was.
type inventory struct {
	hosts   map[string]harness.Host // nil: the host of this name is gone
	reached map[string]string       // where its etcd is, or was, reached from here
}

// Cluster is what the cluster is when it is first created.
type Cluster struct {
	Given     harness.ClusterSpec
	Born      []string          // its hosts
	Args      []string          // etcd's flags beside the usual ones, without dashes
	Faultable harness.Faultable // of every host
}

// Clients are the clients that write while the drill lasts.
type Clients interface {
	Announce(endpoints []string) error
	RestartCaches(ctx context.Context) error
	NextGeneration()
	WatchMember(host, endpoint string)
	UnwatchMember(host string)
}

// ForSteps is what the steps of a procedure get of a site. harness.Site has more: a runbook, and a team.
type ForSteps interface {
	Provision(ctx context.Context, name string) error
	ProvisionAll(ctx context.Context, names []string) error
	Fetch(ctx context.Context, on harness.Host, path string, back int) (string, error)
	FetchBundle(ctx context.Context, on harness.Host, path string) (string, error)
	Certify(ctx context.Context, on harness.Host, path string) (string, error)
	Announce(ctx context.Context, hosts []string) error
	RestartClients(ctx context.Context) error
	harness.Controllers
}

// ErrMistake is wrapped by errors of what no site could do: the procedure's failure, and not
// the harness's.
var ErrMistake = errors.New("this is not possible")

// New returns a site without hosts.
func New(book *record.Book, of Cluster, job harness.BackupJob) *Site {
	token := of.Given.Token
	if token == "" {
		token = "etcd-cluster"
	}
	s := &Site{
		Book: book, Cluster: of,
		desk:      harness.Desk{Token: token, TLS: of.Given.TLS, Peers: map[string]string{}, Clients: map[string]string{}, Flags: map[string][]string{}, Known: map[string]string{}},
		inventory: inventory{hosts: map[string]harness.Host{}, reached: map[string]string{}}, loss: loss{forGood: map[harness.Host]bool{}},
	}
	s.Backups = backups.New(book, s, job)
	return s
}

// slowHost is how long a new host may take. If the recovery's deadline passes while one takes longer, that is no fault of
// the recovery: a Kubernetes cluster may have to make a disk and pull an image.
const slowHost = 10 * time.Second

// Provision orders a new host. Its etcd runs with the flags that every host was created with
// until a step writes others.
func (s *Site) Provision(ctx context.Context, name string) error {
	if !harness.ValidHostName(name) {
		return fmt.Errorf("%w: order host %q: a name is lower-case letters, digits and -", ErrMistake, name)
	}
	if h := s.Host(name); h != nil {
		if s.OrdersAgain && s.MayPowerOn(h) == nil {
			return nil
		}
		if err := s.giveUp(ctx, h); err != nil {
			return err
		}
	}
	ordered := time.Now()
	if err := s.provision(ctx, name); err != nil {
		if errors.Is(ctx.Err(), context.DeadlineExceeded) && time.Since(ordered) > slowHost {
			s.Broke("", fmt.Errorf("the new host %s was not there after %s: %w\nhint: --within gives the recovery more time", name, time.Since(ordered).Round(time.Second), err))
		}
		return err
	}
	flags := s.bornFlags(name)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.desk.Flags[name] = flags
	return nil
}

// Fetch puts a backup on a host: see backups.Bring.
func (s *Site) Fetch(ctx context.Context, on harness.Host, path string, back int) (string, error) {
	return s.Backups.Bring(ctx, on.Name(), back, func(file string) error { return s.upload(ctx, on, path, file) })
}

func (s *Site) upload(ctx context.Context, on harness.Host, path, file string) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	err = on.Upload(ctx, path, 0o600, f)
	s.NoteLost(on, err)
	return err
}

// FetchBundle puts the bundle of certificates on a host, if it can be read.
func (s *Site) FetchBundle(ctx context.Context, on harness.Host, path string) (string, error) {
	file, done, err := s.Backups.BundleFile(ctx, on.Name())
	if errors.Is(err, backups.ErrUnfit) {
		return "", fmt.Errorf("%w: %w", harness.ErrNoBackup, err)
	}
	if err != nil {
		return "", err
	}
	defer done()
	files, err := readBundle(file)
	if err != nil {
		return "", err
	}
	if err := s.upload(ctx, on, path, file); err != nil {
		return "", err
	}
	return fmt.Sprintf("%s: %s", s.Backups.Bundle, text.Count(len(files), "file")), nil
}

// Certify gives a host certificates of the authority in a bundle that lies on it.
func (s *Site) Certify(ctx context.Context, on harness.Host, path string) (string, error) {
	var bundle bytes.Buffer
	if err := on.Download(ctx, path, &bundle); err != nil {
		s.NoteLost(on, err)
		return "", err
	}
	authority, err := s.authorityOf(&bundle)
	if err != nil {
		return "", err
	}
	if err := s.issue(ctx, authority, on); err != nil {
		s.NoteLost(on, err)
		return "", err
	}
	return "certificates of the bundle's authority: " + s.Given.TLS.CA + ", " + s.Given.TLS.Cert, nil
}

// SetClients says which clients there are; nil: none any more.
func (s *Site) SetClients(all Clients) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clients = all
}

func (s *Site) clientsNow() Clients {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.clients
}

// Announce points all clients at these hosts, those that there are and those to come.
func (s *Site) Announce(ctx context.Context, hosts []string) error {
	var endpoints []string
	for _, name := range hosts {
		h := s.Host(name)
		if h == nil {
			return fmt.Errorf("%w: announce %s: there is no such host", ErrMistake, name)
		}
		endpoints = append(endpoints, h.ClientAddress())
	}
	if to := s.clientsNow(); to != nil {
		if err := to.Announce(endpoints); err != nil {
			return err
		}
	}
	if k := s.kubernetesNow(); k != nil {
		if err := k.Announce(ctx, endpoints); err != nil {
			return err
		}
	}
	s.Update(func(ev *harness.Evidence) { ev.Procedure.Announced = hosts })
	return nil
}

// RestartClients restarts the components that long-lived clients stand for.
func (s *Site) RestartClients(ctx context.Context) error {
	of := s.clientsNow()
	if of == nil {
		return fmt.Errorf("%w: the clients have not started yet, so they cannot be restarted", ErrMistake)
	}
	if k := s.kubernetesNow(); k != nil {
		if err := k.Restart(ctx); err != nil {
			return err
		}
		s.noteStopped(false)
	}
	return of.RestartCaches(ctx)
}

// NextGeneration moves clients to new keys, if there are any clients yet.
func (s *Site) NextGeneration() {
	if all := s.clientsNow(); all != nil {
		all.NextGeneration()
	}
}

// Render renders a text for the host that it runs on ("" at the desk), with what is known there.
func (s *Site) Render(text, on string) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.desk.Render(text, on)
}

// Learn notes what a step printed, for later steps.
func (s *Site) Learn(facts []harness.Fact, printed string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.desk.Learn(facts, printed)
}

// Token returns the cluster's token.
func (s *Site) Token() string { return s.desk.Token }

// Flags returns the flags that a host's etcd is started with, as the desk has them.
func (s *Site) Flags(host string) (flags []string, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	flags, ok = s.desk.Flags[host]
	return flags, ok
}

// bornFlags returns the flags that a host's etcd has when the cluster is first created.
func (s *Site) bornFlags(name string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	peer, client := s.desk.Peers[name], s.desk.Clients[name]
	among, state := s.Born, "new"
	if at := slices.Index(among, name); at >= 0 && s.Given.Grown {
		among = among[:at+1]
		if at > 0 {
			state = "existing"
		}
	}
	initial := make([]string, 0, len(among))
	for _, h := range among {
		initial = append(initial, h+"="+s.desk.Peers[h])
	}
	flags := harness.BirthFlags(name, peer, client, strings.Join(initial, ","), state, s.desk.Token)
	return harness.ChangeFlags(append(flags, s.Given.TLS.Flags()...), s.Args...)
}

// AwaitBackup waits for a backup that is begun from now on.
func (s *Site) AwaitBackup(ctx context.Context) error { return s.Backups.AwaitAnother(ctx) }

// Strike is the site as a fault sees it: only the hosts that the cluster was created on. A
// team may have ordered others before, on which nothing runs.
type Strike struct{ *Site }

// Select returns those of the hosts that a selector means.
func (s Strike) Select(ctx context.Context, who harness.Selector) ([]harness.Host, error) {
	hosts := slices.DeleteFunc(s.Present(), func(h harness.Host) bool { return !slices.Contains(s.Born, h.Name()) })
	return s.SelectAmong(ctx, hosts, who)
}
