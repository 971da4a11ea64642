package realhost

import (
	"context"
	"io"
	"net"
	"runtime"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// EtcdArchVariable lets etcd 3.4 run on arm64. Without it, that version exits before it reads its flags, including --version
// (checkSupportArch in etcdmain/etcd.go).
const EtcdArchVariable = "ETCD_UNSUPPORTED_ARCH=" + runtime.GOARCH

// PrintEtcdVersion is a command for a real host that prints the version of the drill's etcd, such as 3.5.21.
const PrintEtcdVersion = EtcdArchVariable + " " + EtcdDir + "/etcd --version | sed -n 's/^etcd Version: //p'"

// Paths on real hosts and on the workstation.
const (
	// Program is firedrill itself. Its directory is read-only.
	Program = "/.firedrill/firedrill"
	// EtcdDir has the etcd, etcdctl and etcdutl of the drill. The etcd in the PATH is a shim.
	EtcdDir = "/.firedrill/bin"
	// StandInDir has a directory for each layout.Service, with the files of its stand-in.
	StandInDir = "/usr/lib/firedrill/stand-ins"
	// SearchPathFile adds the PATH of the user's node to that of a shell. Only a host with that fact has it.
	SearchPathFile = "/etc/profile.d/firedrill-path.sh"
	// RunDir has the sockets of the agent.
	RunDir = "/run/firedrill"
	// AgentSocket takes the sessions of the agent.
	AgentSocket = RunDir + "/agent.sock"
	// BastionSocket leads to the handler of Host.HandleCalls. Every user may connect to it.
	BastionSocket = RunDir + "/bastion.sock"
	// OverridesPath has settings ("name=value", one in each line) that each etcd gets in the place of its own.
	OverridesPath = RunDir + "/birth"
	// ToolCallsLog has a line for each call of etcdctl and etcdutl: the tool, its arguments, and two of its variables as flags. A
	// unit's sandbox can write it too. The workstation's files etcdtool and install know it.
	ToolCallsLog = "/dev/shm/firedrill-etcd-calls"
)

// NameServer is the address at which the agent answers each look-up with "no such host".
const NameServer = "127.0.0.153"

// Workstation is the name of the machine from which runbooks run.
const Workstation = "workstation"

// Runtime is a harness.Runtime that can make real hosts.
type Runtime interface {
	// ForRealHosts builds the images that a cluster needs, unless they exist. It returns a runtime whose racks are Racks.
	ForRealHosts(context.Context, *layout.Cluster) (harness.Runtime, error)
}

// Rack is the real hosts of one cluster. Provision takes the Host of a member, and returns a Host that has booted with the
// member's files. Its sshd listens, its etcd is enabled but stopped, and its data directory is empty. Provision also takes
// the hosts without etcd.
type Rack interface {
	harness.Rack
	// Workstation starts the machine from which runbooks and people reach the hosts. It has the cluster's SSHUser, who can
	// log in on every host, and no etcd. event is its harness.HostSpec.Event.
	Workstation(ctx context.Context, event func(harness.HostEvent)) (Host, error)
	// WhyConfined returns why the hosts have no user namespaces, so that their root lacks capabilities; "" if they have.
	WhyConfined() string
	// SaveImage returns an image in the format of `docker save`, under this name. It is the image of the cluster's ImageDirs,
	// or else the engine's. It pulls nothing: the error is ErrNoImage then.
	SaveImage(ctx context.Context, name string) (io.ReadCloser, error)
}

// Host is a real host, or the workstation.
type Host interface {
	harness.Host
	// StartEtcd has the supervisor start etcd, and does not wait until it serves.
	StartEtcd(context.Context) error
	// StopEtcd has the supervisor stop etcd, as an operator would, and waits until it has ended.
	StopEtcd(context.Context) error
	// EtcdRuns reports whether the agent has last reported a process of etcd. It makes no request.
	EtcdRuns() bool
	// HandleCalls has handle called, in a goroutine of its own, for each connection to BastionSocket, also after a reboot.
	// handle closes the connection. Without a handler, connections are closed at once.
	HandleCalls(handle func(net.Conn))
	// Dial connects to a TCP address of the host itself. The relay counts the connection as a client's. ctx bounds the
	// dialling alone.
	Dial(ctx context.Context, address string) (net.Conn, error)
}

// Power is the agent.Power of a real host or of the workstation.
type Power interface {
	// Booted gets the machine's Host when its agent has first answered.
	Booted(Host)
}
