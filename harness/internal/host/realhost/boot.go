package realhost

import (
	"net/netip"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

const (
	// BootVariable is the environment variable that holds a machine's Boot as JSON. An argument would not do, because
	// `pkill -f etcd` must not match the agent.
	BootVariable = "FIREDRILL_BOOT"
	// BootDir contains the files that a container's PID 1 reads. The system that boots in the container cannot change them.
	BootDir = "/.firedrill-boot"
	// SetupPath holds a machine's Setup as JSON. A machine without a user namespace removes the file at its first boot.
	SetupPath = BootDir + "/setup.json"
	// AddressPath holds the new address of a machine whose address was changed. It overrides Boot.Address.
	AddressPath = BootDir + "/address"
	// S3PairPath has the certificate and the key of the S3 server, on the workstation.
	S3PairPath = "/etc/firedrill/s3.pem"
	// JobVariable keeps the ssh commands of the user's backup job from being recorded as steps: see finish.sh.
	JobVariable = "FIREDRILL_TASK=backup-job"
	// HostRoot is the directory in the container that becomes the root file system of a host with a user namespace.
	HostRoot = "/host"
	// TemplateDir contains the initial root and var directories of each host with a user namespace. They are a copy of the host
	// image with shifted user IDs, in a read-only volume.
	TemplateDir = "/.firedrill-template/host"
	// PoweredOff is the output of `agent power-off` and `agent erase` when no process of the host is left.
	PoweredOff = "the host is off"
	// FirstBootPath exists until a machine boots for the second time.
	FirstBootPath = RunDir + "/first-boot"
)

// The range of local IDs to which the users and groups in a host's user namespace are mapped. No allocator uses this range: see
// https://systemd.io/UIDS-GIDS.
const (
	FirstID = 0x70000000
	IDs     = 1 << 27
)

// Boot describes a machine, which is a host or the workstation, to its boot program and its agent.
type Boot struct {
	Name                    string            // the drill's name for the machine
	Supervisor              layout.Supervisor // "": the workstation
	Unit, Manifest, Program string            // as in layout.Member
	Container               *layout.Container // likewise
	Disk                    string            // the directory in which disk faults can be injected, or ""
	MountPoints             []string          // the directories to make mount points, each after its parents
	UserNamespace           bool              // the machine has its own user namespace, in which root has all capabilities
	// Nodes lists the names of the cluster's hosts if they are Kubernetes nodes.
	Nodes []string
	S3    *layout.S3 // the buckets that it serves; nil: none
	// ControlPlane is the user's endpoint for the API servers, if the machine serves one.
	ControlPlane *layout.Endpoint

	ShortNames       layout.ShortNames
	GuessedUtilities []string // see layout.Member.GuessedUtilities

	Address netip.Addr   // the address of eth0
	Served  []netip.Addr // further addresses of eth0, for S3 and ControlPlane
	IPv6    []netip.Addr // the IPv6 addresses of eth0
	SSHPort uint16
	// Clients is the address from which the drill connects to etcd's ClientAddress, if the machine has a user namespace.
	Clients       netip.Addr
	ClientAddress string
	// Endpoint is the machine's address on the container engine's network. Peers are the other machines' addresses there.
	Endpoint netip.Addr
	Peers    []netip.Addr
}

// Setup holds the commands and files that prepare a machine for its first boot.
type Setup struct {
	// Finish is a command that runs as root, before the files are written.
	Finish []string
	Files  []layout.File
	// Script runs in sh, as root, after the files are written. Args are its arguments.
	Script string
	Args   []string
	// Dirs are created last, so that Script chooses the owners of those that etcd and the backup job write to.
	Dirs []string
}
