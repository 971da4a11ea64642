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
	// Schedule takes the place of Break and Recover; nil means the scenario has none.
	Schedule *Schedule
	// OldHostsReturn allows a manual recovery to power on the hosts that Break powered off, as Recover does. Otherwise those
	// hosts count as lost.
	OldHostsReturn bool
	// AtBirth injects the faults in Break while the cluster is being created, before any etcd has started. Preloading, traffic
	// and steady state follow the procedure, so no acknowledged write can be lost.
	AtBirth bool
	// TwoVersions means that hosts need two versions of etcd, see OldEtcd. The members begin with the old one.
	TwoVersions bool
	// VariantOf names a scenario with the same disaster or the same procedure. Reports show the measurements of both side by
	// side.
	VariantOf string
	// Verbatim means that the scenario is VariantOf without its corrections to the document. A team would face the same
	// disaster, so a game day never chooses it as a surprise.
	Verbatim bool
	// Premises are the preconditions, which confirm that the disaster happened. If one is not met, the drill is inconclusive.
	Premises []Check
	// Recover is the procedure; nil means no action is taken.
	Recover Procedure
	// NeedsRecovery is true if the scenario is a disaster without a procedure. It runs only if Recover is set, for example to a
	// runbook.
	NeedsRecovery bool
	Promises      []Check
	// Choices lists the sets of hosts that the disaster can affect, and Victims is the set that Break affects. Sized sets both:
	// see WithVictims. They are used only if NeedsRecovery is set.
	Choices []Victims
	Victims Victims
	// OtherChoices are further sets of hosts that the disaster can affect. One of them is used only if the user names exactly its hosts.
	OtherChoices []Victims
	// Sized adapts the faults, checks and procedure of a copy of the scenario to a number of members. It is nil if they do not
	// depend on that number.
	Sized   func(of *Scenario, members int)
	Hazards []Check
	// OnKubernetes are checks that are required only if Kubernetes runs on the cluster.
	OnKubernetes []Check
	// StandIns describe the stubs that replace whatever the source document relies on besides etcd.
	StandIns []string
	// LeftOut lists the parts of the source document that the procedure omits, each with its location and the reason.
	LeftOut []string
	Within  time.Duration // the deadline for the procedure, not for the whole drill
}

// WithMembers returns the scenario adapted to the given number of members, or unchanged if that is 0. It does not check that
// the scenario supports the number: see ClusterSpec.OnlyBecause and Procedure.Steps.
func (s Scenario) WithMembers(members int) Scenario {
	if members == 0 || members == s.Given.Members {
		return s
	}
	s.Given.Members = members
	return s.WithVictims(Victims{})
}

// Changed returns a copy of the scenario with change applied. The change is applied again whenever the copy is resized.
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
	Members int // at least 1
	// OnlyBecause explains why the user cannot change Members. If it is empty, any number that Procedure.Steps accepts is
	// allowed.
	OnlyBecause string
	AtLeast     int    // the fewest members that the scenario can have; 0 means one
	Token       string // initial cluster token; "" is etcd's default
	// Grown means that the cluster is created with the first member alone, and the others are added one by one. Otherwise all
	// are initial members. The cluster ID depends on it, because it is the hash of the initial members' IDs.
	Grown bool
	// TLS is where each host has its certificates; zero means the cluster does not use TLS.
	TLS TLSFiles
	// Auth enables etcd's authentication. The operator's etcdctl (TLS.ClientCert) and the test clients authenticate as root,
	// with a certificate for that common name. A client "app" logs in with a password before the fault, and can access only
	// keys under its own prefix.
	Auth bool
	// Room sets the space quota to this many bytes more than the data and the clients need until the fault. If it is 0, etcd's
	// default quota applies.
	Room int64
	// Args are more server flags of every member, as "name=value". The user's own flags replace them.
	Args []string
	// Files are on the hosts' disks from the start.
	Files []HostFile
}

// Hosts returns the names of the hosts that the cluster is created on, in the order in which they join it.
func (c ClusterSpec) Hosts() []string { return HostNames(1, c.Members) }

// HostName returns the name of the host with the given number, such as "m1" for 1. Hosts that a recovery adds continue the
// numbering.
func HostName(number int) string { return fmt.Sprintf("m%d", number) }

// HostNames returns the names of count consecutive hosts, beginning with the number first.
func HostNames(first, count int) []string {
	names := make([]string, count)
	for i := range names {
		names[i] = HostName(first + i)
	}
	return names
}

// TLSFiles are the paths of the cluster's certificates and keys on each host.
type TLSFiles struct {
	CA                string // the CA certificate
	CAKey             string // the path of the CA's key in a certificate bundle; no host needs it
	Cert, Key         string // the host's certificate and key, as a server and as a client
	PeerCert, PeerKey string // the certificate and key for connections between members
	// ClientCert and ClientKey are the files that etcdctl on the host uses, for the common name root; "" means the host's own.
	ClientCert, ClientKey string
}

// Flags returns the server flags ("name=value") by which etcd accepts only TLS clients with a certificate of the CA; none for
// the zero value.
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

// HostFile is a file that is placed on hosts when they are created.
type HostFile struct {
	On   Selector // selects among the cluster's original hosts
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
	// Maintenance is how often the keys' history is compacted and the next member defragmented; 0 means never.
	Maintenance time.Duration
}

// KubernetesTraffic resembles the traffic of an API server: creates and updates by mod_revision in transactions, deletes,
// pairs of keys, and leased keys.
var KubernetesTraffic = Traffic{Writers: 6, Rate: 120, ValueSize: 512, Leases: 3}

const (
	// GapThreshold is how long acknowledged probes must be missing to count as an outage: at least five probes in a row.
	GapThreshold = 250 * time.Millisecond
	// ElectionTimeout is etcd's own default for --election-timeout.
	ElectionTimeout = time.Second
	// StockPeriod is the interval between writes of the client with default settings. That client sends one request at a time,
	// so a pause counts as an outage only if it exceeds GapThreshold plus StockPeriod.
	StockPeriod = 100 * time.Millisecond
)

// BackupJob configures the drill's periodic backups. The zero value takes no backups.
type BackupJob struct {
	Every time.Duration // the time between the starts of two backups
	// Age is the time from the start of the newest backup to the fault, and is less than Every. If it is 0, the seed determines
	// it. Set it in scenarios that must lose writes, because a random fault could come right after a backup. If Age is set, the
	// fault also waits for a running backup to finish.
	Age time.Duration
	// Bucket is the S3 bucket for the backups, or "" to store them in a directory. The drill runs its own S3 server, unless
	// the user names another store.
	Bucket string
	// Bundle is the name of an object next to the backups that holds the cluster's certificates and the CA's key, or "" for
	// none. See TLSFiles.CAKey.
	Bundle string
	Keep   Retention // the zero value keeps all backups
	// Unverified means that backups are stored without checksum verification. The recovery verifies them, and skips a damaged
	// one.
	Unverified bool
	// Dies, if not 0, simulates a job that silently stops after this many backups. The fault is then injected once the newest
	// backup is older than DeadFor intervals plus twice the duration of a backup.
	Dies int
}

// DeadFor is the number of intervals that a stopped job (see BackupJob.Dies) has missed when the fault is injected.
const DeadFor = 3

// Retention says which backups are kept. After each new backup the older ones that exceed a bound are removed. Backups that
// failed or did not verify do not count, so the newest valid backup always stays. The zero value keeps everything.
type Retention struct {
	Count int           // the maximum number of backups, or 0 for no limit
	Age   time.Duration // the maximum time since a backup started, or 0 for no limit
}
