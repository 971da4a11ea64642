package harness

import (
	"fmt"
	"time"
)

// Scenario is one documented disaster and its documented recovery. It runs on every runtime.
type Scenario struct {
	Name    string // as the command line spells it
	Source  Source
	Summary string // one line
	Labels  []string
	Given   ClusterSpec
	Under   Traffic
	Backups BackupJob
	Break   []Fault
	// Schedule takes the place of Break and Recover; nil: the scenario has none.
	Schedule *Schedule
	// OldHostsReturn: a manual recovery may power hosts on again that Break powered off, because Recover does so too.
	// Otherwise they are lost.
	OldHostsReturn bool
	// AtBirth: Break strikes while the cluster is first created, before any etcd was started. Preload, traffic and
	// steady state come after the procedure, so no acknowledged write can be lost.
	AtBirth bool
	// TwoVersions: hosts need two versions of etcd, see OldEtcd. The members begin with the old one.
	TwoVersions bool
	// VariantOf names a scenario with the same disaster or the same procedure. Reports show the figures of both side by
	// side.
	VariantOf string
	// Premises must have happened; otherwise the drill proves nothing.
	Premises []Check
	// Recover is the procedure; nil: no action is taken.
	Recover Procedure
	// NeedsRecovery: the scenario is a disaster without a procedure. It runs only if Recover is set, for example to a
	// runbook.
	NeedsRecovery bool
	Promises      []Check
	// Choices are the victims that a disaster can have, and Victims is the one that Break strikes. Sized sets both: see
	// WithVictims. They count only with NeedsRecovery.
	Choices []Victims
	Victims Victims
	// Sized changes a copy of the scenario for another number of members than Given has: the faults, the premises, the
	// procedure, the promises. nil: nothing else depends on the number.
	Sized   func(of *Scenario, members int)
	Hazards []Check
	// OnKubernetes are promises that are made only if Kubernetes runs on the cluster.
	OnKubernetes []Check
	// StandIns describe the replacements for things that the document relies on and that are not part of etcd.
	StandIns []string
	// LeftOut lists the parts of the document that the procedure leaves out, each with its place and the reason.
	LeftOut []string
	Within  time.Duration // the procedure's deadline, nothing else
}

// WithMembers returns the scenario for so many members; 0: unchanged. It does not check that the scenario supports the
// number: OnlyBecause and the steps of the procedure say that.
func (s Scenario) WithMembers(members int) Scenario {
	if members == 0 || members == s.Given.Members {
		return s
	}
	s.Given.Members = members
	return s.WithVictims(Victims{})
}

// Changed returns the scenario with a change that applies to any number of members.
func (s Scenario) Changed(change func(*Scenario)) Scenario {
	if sized := s.Sized; sized != nil {
		s.Sized = func(of *Scenario, members int) {
			sized(of, members)
			change(of)
		}
	}
	change(&s)
	return s
}

// ClusterSpec is the cluster as it is created.
type ClusterSpec struct {
	Members int // from 1
	// OnlyBecause says why the user cannot change Members; "": the procedure applies to other numbers too, if
	// Procedure.Steps agrees.
	OnlyBecause string
	AtLeast     int    // the fewest members that the scenario can have; 0: one
	Token       string // initial cluster token; "" is etcd's default
	// Grown: the cluster is created with the first member alone, and the others are added one by one. Otherwise all are
	// initial members. The cluster ID depends on it, because it is the hash of the initial members' IDs.
	Grown bool
	// TLS is where each host has its certificates; zero: the cluster does not use TLS.
	TLS TLSFiles
	// Auth: etcd's own authentication is enabled. A client with a certificate for the common name root is root: the
	// operator's etcdctl (TLS.ClientCert) and the traffic. A client "app" logs in by name and password before the
	// strike, and may only use keys below its own prefix.
	Auth bool
	// Room is by how many bytes the space quota exceeds the space that the data and the clients need until the strike; 0: the
	// quota is etcd's own.
	Room int64
	// Args are more server flags of every member, as "name=value". The user's own flags replace them.
	Args []string
	// Files are on the hosts' disks from the start.
	Files []HostFile
}

// Hosts returns the names of the hosts that the cluster is created on, in the order in which they join it.
func (c ClusterSpec) Hosts() []string { return HostNames(1, c.Members) }

// HostName returns the name of the host with this number, from 1: "m1". New hosts of a recovery have the numbers after
// those.
func HostName(number int) string { return fmt.Sprintf("m%d", number) }

// HostNames returns the names of so many hosts, from this number on.
func HostNames(first, count int) []string {
	names := make([]string, count)
	for i := range names {
		names[i] = HostName(first + i)
	}
	return names
}

// TLSFiles are the paths of the cluster's certificates and keys on each host.
type TLSFiles struct {
	CA                string // of the authority
	CAKey             string // where a bundle has the authority's key; no host needs it
	Cert, Key         string // the host's own, as a server and as a client
	PeerCert, PeerKey string // the same among members
	// ClientCert and ClientKey are the files that etcdctl on the host uses, for the common name root; "": the host's own.
	ClientCert, ClientKey string
}

// Flags returns the server flags ("name=value") by which etcd accepts only TLS clients with a certificate of the
// authority; none for the zero value.
func (t TLSFiles) Flags() []string {
	if t == (TLSFiles{}) {
		return nil
	}
	return []string{
		"client-cert-auth=true", "trusted-ca-file=" + t.CA, "cert-file=" + t.Cert, "key-file=" + t.Key,
		"peer-client-cert-auth=true", "peer-trusted-ca-file=" + t.CA, "peer-cert-file=" + t.PeerCert, "peer-key-file=" + t.PeerKey,
	}
}

// Scheme returns the scheme of the members' URLs.
func (t TLSFiles) Scheme() string {
	if t == (TLSFiles{}) {
		return "http"
	}
	return "https"
}

// HostFile is a file that hosts are born with.
type HostFile struct {
	On   Selector // among the hosts that the cluster is born on
	Path string   // absolute, on the host
	Text string
}

// Traffic describes the clients' requests throughout the drill.
type Traffic struct {
	Writers   int // writers, each with keys of its own
	Rate      int // writes per second, all writers together
	ValueSize int // bytes of each value
	// Leases is the number of leases that are kept alive, with two keys each. If there are any, there is one more with
	// one key and a TTL of an hour, which is never renewed.
	Leases int
	// Maintenance is how often the keys' history is compacted and the next member defragmented; 0: never.
	Maintenance time.Duration
}

// KubernetesTraffic resembles the traffic of an API server: creates and updates by mod_revision in transactions, deletes,
// pairs of keys, and leased keys.
var KubernetesTraffic = Traffic{Writers: 6, Rate: 120, ValueSize: 512, Leases: 3}

const (
	// GapThreshold is how long acknowledged probes must be missing to count as an outage: twelve probes in a row.
	GapThreshold = 250 * time.Millisecond
	// ElectionTimeout is etcd's own default for --election-timeout.
	ElectionTimeout = time.Second
	// StockPeriod is how often the client with stock settings writes. It has one request at a time, so its gaps count
	// only beyond threshold and period.
	StockPeriod = 100 * time.Millisecond
)

// BackupJob is the site's own backup job. The zero value takes none.
type BackupJob struct {
	Every time.Duration // from the beginning of one to the beginning of the next
	// Age is how old the newest backup is when disaster strikes, from its beginning on; less than Every. 0: the seed decides.
	// If the result depends on a loss, chance must not let the strike follow a backup at once. With an age, the strike
	// also waits for a backup that is under way.
	Age time.Duration
	// Bucket: backups are kept in this bucket of an S3 server, which belongs to the drill unless the user names another
	// store. "": in a directory.
	Bucket string
	// Bundle is the object beside them with the cluster's certificates and the authority's key, "" for none. See
	// TLSFiles.CAKey.
	Bundle string
	Keep   Retention // zero: everything
	// Unverified: backups are kept without a check of their trailer hash. The recovery verifies them, and skips a
	// damaged one.
	Unverified bool
	// Dies is for sabotage: after so many backups the job stops without an error, and the strike comes once the newest
	// is older than DeadFor intervals and twice the duration of a backup. 0: it does not stop.
	Dies int
}

// DeadFor is how many intervals a job that stopped (BackupJob.Dies) has missed when the strike comes.
const DeadFor = 3

// Retention says which backups are kept. After each new backup the older ones that exceed a bound are removed. Backups
// that failed or did not verify do not count, so the newest that verifies always stays. The zero value keeps
// everything.
type Retention struct {
	Count int           // how many, from 1; 0: however many
	Age   time.Duration // how old, from its beginning; 0: however old
}
