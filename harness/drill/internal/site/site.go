package site

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/backups"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/disks"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/pace"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Site is the infrastructure that an on-call engineer can access: hosts, certificates and backups. The steps of a procedure
// receive it as a harness.Site. It gives no access to the operation log.
type Site struct {
	Cluster      *Cluster
	Provider     Provider
	Hosts        *Hosts
	Disks        *disks.Searcher
	Certificates *Certificates
	Backups      *backups.Backups
	Recorder     *record.Recorder

	// QuotaRoom, if not 0, reduces the members' quota to this many bytes more than their data needs.
	QuotaRoom int64

	Runbook func(ctx context.Context, path string) (harness.Output, error) // runs the user's program; nil without a runbook
	Team    func(ctx context.Context) (harness.Output, error)              // waits for the team; nil outside a game day

	mu         sync.Mutex // guards the rest
	clients    Clients    // nil: no client has begun yet, or all have ended
	kubernetes Kubernetes // nil: none runs on the cluster

	recoveredPace pace.Pace // see ReadPace

	endpoints clientEndpoints
}

// Cluster is the initial configuration of the etcd cluster.
type Cluster struct {
	Given     harness.ClusterSpec
	Initial   []string          // names of its hosts
	Others    []string          // names of the hosts without etcd
	Renamed   map[string]string // the machines with new names, by the lost hosts whose places they take
	Admins    map[string]string // with Given.Auth: further users, and their passwords, if they have any
	Args      []string          // additional flags for etcd, without dashes
	Faultable harness.Faultable // the parts of each host that support fault injection
	Pace      pace.Pace         // the members' timing settings
	Keep      bool              // the hosts run on if the harness dies

	// Confined has the prefixes of those Admins that get only these keys. The others get the role root.
	Confined map[string][]string

	KeyOwners  observe.KeyOwners
	ShortNames layout.ShortNames // nil unless the hosts are system containers
}

// IsSpare reports whether a host is neither one of the initial hosts nor the replacement of one.
func (c *Cluster) IsSpare(host string) bool {
	return !slices.Contains(c.Initial, host) && !c.isNewMachine(host)
}

// isNewMachine reports whether a host takes the place of a lost one, under another name.
func (c *Cluster) isNewMachine(host string) bool {
	return slices.Contains(slices.Collect(maps.Values(c.Renamed)), host)
}

// ErrMistake is wrapped by errors for impossible requests. They count as a failure of the recovery, not of firedrill.
var ErrMistake = errors.New("invalid operation")

// New returns a site without hosts.
func New(recorder *record.Recorder, of Cluster, job harness.BackupJob, newProvider func(*Site) Provider) *Site {
	s := &Site{Recorder: recorder, Cluster: &of, Certificates: &Certificates{cluster: &of}}
	s.Hosts = newHosts(recorder, s.Cluster, s.Certificates)
	s.Hosts.Listeners = append(s.Hosts.Listeners, s.followProcess)
	s.Backups = backups.New(recorder, s.Hosts, job)
	s.Provider = newProvider(s)
	s.Hosts.provider = s.Provider
	s.Disks = disks.New(recorder, s.Hosts, s.Provider)
	return s
}

// Provision creates a new host.
func (s *Site) Provision(ctx context.Context, name string) error { return s.Hosts.order(ctx, name) }

// ProvisionAll creates new hosts concurrently, because their startup time adds to the outage. It returns the first error, in
// the order of names. harness.NewHosts calls it.
func (s *Site) ProvisionAll(ctx context.Context, names []string) error {
	return cmp.Or(crew.Map(names, func(name string) error { return s.Provision(ctx, name) })...)
}

// OrderNew creates an empty host for a manual recovery. Like a freshly installed machine, the host gets certificates, unless
// the scenario stores a bundle from which the recovery must issue them.
func (s *Site) OrderNew(ctx context.Context, name string) error {
	if err := s.Provision(ctx, name); err != nil {
		return err
	}
	if s.Backups.Job.Bundle != "" {
		return nil
	}
	return s.Provider.Certify(ctx, s.Hosts.Named(name))
}

// Fetch puts a backup on a host: see backups.Bring.
func (s *Site) Fetch(ctx context.Context, on harness.Host, path string, back int) (string, error) {
	return s.Backups.Bring(ctx, on.Name(), back, func(file string) error { return s.Upload(ctx, on, path, 0o600, file) })
}

// Upload copies a local file to a host.
func (s *Site) Upload(ctx context.Context, on harness.Host, path string, mode os.FileMode, file string) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	err = on.Upload(ctx, path, mode, f)
	s.Hosts.NoteLost(on, err)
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
	if err := s.Upload(ctx, on, path, 0o600, file); err != nil {
		return "", err
	}
	return fmt.Sprintf("%s: %s", s.Backups.Job.Bundle, words.Count(len(files), "file")), nil
}

// Certify issues certificates to a host, using the CA in the bundle at path on that host.
func (s *Site) Certify(ctx context.Context, on harness.Host, path string) (string, error) {
	var bundle bytes.Buffer
	if err := on.Download(ctx, path, &bundle); err != nil {
		s.Hosts.NoteLost(on, err)
		return "", err
	}
	authority, err := s.Certificates.authorityOf(&bundle)
	if err != nil {
		return "", err
	}
	if err := s.Certificates.Issue(ctx, authority, on); err != nil {
		s.Hosts.NoteLost(on, err)
		return "", err
	}
	return "certificates issued by the bundle's CA: " + s.Cluster.Given.TLS.CA + ", " + s.Cluster.Given.TLS.Cert, nil
}

// Rejoin starts a host's etcd as a member that was added to the cluster. The procedures in package recovery call it in system
// containers.
func (s *Site) Rejoin(ctx context.Context, on harness.Host) error {
	flags, _ := s.Hosts.Flags(on.Name())
	return supervisor.Start(ctx, on, flags, "initial-cluster="+etcdconfig.Of(flags).Get("initial-cluster"), "initial-cluster-state=existing")
}

// Execute runs the user's program.
func (s *Site) Execute(ctx context.Context, path string) (harness.Output, error) {
	if s.Runbook == nil {
		return harness.Output{}, fmt.Errorf("%w: run %s: this recovery is not a runbook", ErrMistake, path)
	}
	return s.Runbook(ctx, path)
}

// AwaitTeam waits for the team of a game day.
func (s *Site) AwaitTeam(ctx context.Context) (harness.Output, error) {
	if s.Team == nil {
		return harness.Output{}, fmt.Errorf("%w: wait for a team without a game day", ErrMistake)
	}
	return s.Team(ctx)
}
