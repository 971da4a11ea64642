package site

import (
	"context"
	"errors"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/disks"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/kubernetes"
)

// Provider implements everything that depends on the kind of host. A drill's plan chooses one of the implementations in
// internal/provider.
type Provider interface {
	Describer
	Installer
	Operator
	Inspector
	disks.Provider

	// ControlPlane returns the part that a drill with Kubernetes needs.
	ControlPlane() ControlPlane
	// Inherit takes over from the provider of an earlier drill with the same plan and the same hosts. No Installer method
	// but BeforeStrike is called then.
	Inherit(former Provider)
	// Close ends the provider's work in the background, before the hosts are removed.
	Close()
}

// Describer describes the members of a Provider.
type Describer interface {
	// Member describes the member of a host, also of one that is gone.
	Member(host string) Member
	// URLs returns the URLs at which other hosts reach a member, at its host's present address.
	URLs(h harness.Host) (peer, client string)
	// InitialFlags returns the flags of a host's etcd when the cluster is created.
	InitialFlags(host string) []string
}

// Installer creates the cluster of a Provider. A drill calls its methods in this order.
type Installer interface {
	// CreateAuthority fills in the site's Certificates.
	CreateAuthority(ctx context.Context, drillID string) error
	// FitQuota sizes the storage quota for the given numbers of bytes, unless the user has set a quota.
	FitQuota(preloaded, written int64)
	// Listen records the reports of a host that has just started. It is also called for a replacement.
	Listen(ctx context.Context, h harness.Host)
	// Certify puts a host's certificates on its disk.
	Certify(ctx context.Context, h harness.Host) error
	// Install completes the setup of the initial hosts, once all of them are up.
	Install(ctx context.Context, rack harness.Rack) (Installation, error)
	// RunEntrypoints starts the members without data, stops them, and removes their data. It returns nil if they have neither an
	// entrypoint nor a start script, or need data to start.
	RunEntrypoints(ctx context.Context, start func(ctx context.Context, host string) error) (*FirstStart, error)
	// StartFounders calls start for the hosts that found the cluster, in the order that their supervisor needs.
	StartFounders(ctx context.Context, founders []string, start func(ctx context.Context, host string) error) error
	// FinishBirth is called when the cluster serves requests, and has its users. Later starts of etcd omit the flags in Member.Birth.
	FinishBirth(ctx context.Context) error
	// BeforeStrike is called when the cluster is in a steady state.
	BeforeStrike(ctx context.Context) error
}

// Operator changes the hosts of a Provider, from the fault to the end of the recovery.
type Operator interface {
	// AfterMove adapts the clients or the hosts' names to new addresses. The first host was reached at formerEndpoint.
	AfterMove(ctx context.Context, hosts []harness.Host, formerEndpoint string) error
	// AfterStrike is called after the fault. It starts background work that can overlap with the detection of the disaster.
	AfterStrike(ctx context.Context)
	// BeforeRecovery waits for that work, and prepares the hosts.
	BeforeRecovery(ctx context.Context, r Recovery) error
	// SpoilCopies removes each copy of the newest backup, or cuts it in half. It returns the name and the size by which the
	// recovery knows that backup.
	SpoilCopies(ctx context.Context, newest harness.Backup, how harness.Complication) (name string, size int64, err error)
	// CheckNewHost returns an error if there can be no host of this name.
	CheckNewHost(name string) error
	// StartEtcd starts etcd with changes to its flags. It reports whether etcd was already running with those flags.
	StartEtcd(ctx context.Context, h harness.Host, flags, changes []string) (unchanged bool, err error)
	// StopEtcd stops etcd, and waits until it has ended.
	StopEtcd(ctx context.Context, h harness.Host) error
	// StartServices starts a host's other units, because StopEtcd also stops those that require etcd's unit.
	StartServices(ctx context.Context, h harness.Host) error
}

// Inspector collects the evidence that only a Provider can get.
type Inspector interface {
	// HostSettings returns, by host, how the hosts protect their etcd. It omits hosts whose settings cannot be read.
	HostSettings(ctx context.Context, hosts []harness.Host) map[string]harness.HostSettings
	// RecordComponents records which components of Kubernetes run on the hosts after the recovery.
	RecordComponents(ctx context.Context, hosts []harness.Host) error
	// InspectCopies updates the entry in kept of each backup whose copy on the machines was harmed by the recovery.
	InspectCopies(ctx context.Context, kept []harness.KeptBackup)
	// TryBackup runs the backup job once more. serving names a host whose member is known to serve requests.
	TryBackup(ctx context.Context, hosts []harness.Host, serving string) (*harness.Backup, error)
	// StartObstacles names the units and the health checks that hold up a host's start.
	StartObstacles(ctx context.Context, h harness.Host) []string
	// Journal returns the last lines that the supervisor has logged for etcd, "" if there are none.
	Journal(ctx context.Context, host string, lines int) string
}

// ControlPlane runs Kubernetes on the cluster of a Provider.
type ControlPlane interface {
	// StartKubernetes returns when the workloads run. The caller must close the observers.
	StartKubernetes(ctx context.Context, c kubernetes.Config) (Observers, error)
	// AwaitKubelets waits until the hosts' kubelets have acted on etcd's manifests as they are now.
	AwaitKubelets(ctx context.Context, hosts []harness.Host)
	// AwaitNodes waits until Kubernetes works on these hosts, or makes no progress. It returns nil if the hosts are not
	// Kubernetes nodes.
	AwaitNodes(ctx context.Context, hosts []harness.Host) *harness.NodesView
}

// Observers watch a Kubernetes cluster: see package kubeobserve.
type Observers interface {
	Change(context.Context) error
	Struck()
	Settle(context.Context)
	Record(context.Context) *harness.KubernetesRecord
	Close() error
}

// Installation describes the hosts that a Provider has installed.
type Installation struct {
	Etcdutl       string            // the program that reads and restores snapshots
	TLS           harness.TLSFiles  // the certificates for the drill's own etcdctl on a host
	Known         map[string]string // template values for the steps of a procedure
	OtherMachines []string          // names of additional machines, such as the workstation
}

// FirstStart is what the entrypoints of etcd's containers have set up in a new cluster.
type FirstStart struct {
	Database []byte // the file member/snap/db
	Auth     bool   // they have enabled authentication
}

// Recovery describes the recovery for which a Provider prepares the hosts.
type Recovery struct {
	Manual  bool     // a runbook or a team types the commands
	GameDay bool     // the team has had its shells since before the fault
	Members []string // the hosts that must be members afterwards
}

// ErrNoWorkstation is the error of Provider.Workstation if the operator works on this machine.
var ErrNoWorkstation = errors.New("this drill has no workstation")
