package harness

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"syscall"
	"time"
)

// Paths that mean the same on every host of every runtime.
const (
	// ManifestPath is the static-pod manifest that the agent runs etcd from:
	// present means running, removed means stopped, changed means restarted.
	ManifestPath = "/etc/kubernetes/manifests/etcd.yaml"
	// DataDir is etcd's data directory unless a manifest says otherwise.
	DataDir = "/var/lib/etcd"
	// ClientPort and PeerPort are etcd's registered ports, on every host.
	ClientPort = 2379
	PeerPort   = 2380
)

// ErrHostOff is returned by the methods of a Host that is powered off.
var ErrHostOff = errors.New("the host is powered off")

// ErrHostGone is returned by the methods of a Host that was destroyed.
var ErrHostGone = errors.New("the host and its disk were destroyed")

// ErrAgentLost is returned when the session to a host's agent ended although the host was not powered off: an internal error.
var ErrAgentLost = errors.New("the connection to the host's agent was lost")

// Machine is the part of a Host that a runtime implements: power control and network addresses.
type Machine interface {
	// PeerAddress is an IP address by which other hosts of the rack reach this one.
	PeerAddress() string
	// ClientAddress is host:port by which the harness reaches this host's etcd.
	ClientAddress() string
	// PowerOff cuts the power: nothing is flushed or stopped.
	PowerOff(context.Context) error
	// PowerOn brings the host back with the same disk and the same addresses.
	PowerOn(context.Context) error
	// Destroy removes the machine and its disk.
	Destroy(context.Context) error
}

// Host is a machine with at most one etcd on it. Paths are the host's own. Every error names the host.
type Host interface {
	Machine
	Name() string

	// Run runs a POSIX sh script on the host, in its root directory, with the host's etcdctl and etcdutl. A non-zero
	// exit status is not an error: see Output.ExitCode. When ctx ends, the script and its children are ended, and the
	// error of ctx is returned with the output so far.
	Run(ctx context.Context, script string) (Output, error)

	// Exec runs one command on the host, in its root directory. argv is its words, which are not expanded. Output
	// arrives as it is printed, and nothing is dropped. code is the exit status: 128+n if signal n ended the command,
	// 127 if it does not exist, 126 if it cannot be run. Background processes go on until the host is powered off. When
	// ctx ends or a stream fails, the command and its children are ended, and that error is returned.
	Exec(ctx context.Context, argv []string, s Streams) (code int, err error)

	// Upload writes a file, creating its parent directories, atomically (by rename).
	Upload(ctx context.Context, path string, mode fs.FileMode, content io.Reader) error
	// Place is like Upload, but creates a hard link if the host's disk is directly accessible. A write on the host may then
	// change file, so it must not be used for anything else.
	Place(ctx context.Context, path string, mode fs.FileMode, file *os.File) error
	// Download copies a file's content to w.
	Download(ctx context.Context, path string, w io.Writer) error
	// UploadTree unpacks a tar stream under dir. It refuses entries that would land outside dir.
	UploadTree(ctx context.Context, dir string, tar io.Reader) error
	// DownloadTree writes dir as a tar stream, names relative to dir.
	DownloadTree(ctx context.Context, dir string, w io.Writer) error

	// Dial connects to a TCP address from inside the host, and so also reaches the ports on its 127.0.0.1. ctx applies only to
	// establishing the connection.
	Dial(ctx context.Context, address string) (net.Conn, error)
	// Slowdown returns the ratio of elapsed time to CPU time for a short computation on the host.
	Slowdown(ctx context.Context) (factor int, err error)

	// Signal sends a signal to the etcd process. It is an error if none runs.
	Signal(ctx context.Context, sig syscall.Signal) error
	// Etcd returns the state of etcd as the agent's supervisor sees it.
	Etcd(ctx context.Context) (EtcdState, error)
	// AwaitEtcd waits until the state of etcd satisfies cond. If ctx ends first, the error includes the argument what and the
	// last state.
	AwaitEtcd(ctx context.Context, what string, cond func(EtcdState) bool) (EtcdState, error)
}

// Streams are the standard streams of a command while it runs. Out and Err are written by one goroutine, in the order of the
// output, and not after the command has returned. A slow reader slows the command down. A read of In may still be pending when
// the command has ended; its data is lost.
type Streams struct {
	In       io.Reader // nil means empty input
	Out, Err io.Writer // nil means dropped
}

// Output is a script's output and exit status. Each stream keeps at most the first and last 512 KiB; Dropped counts the
// bytes between.
type Output struct {
	Stdout   string        `json:"stdout,omitempty"`
	Stderr   string        `json:"stderr,omitempty"`
	Dropped  int64         `json:"dropped_bytes,omitempty"`
	ExitCode int           `json:"exit_code"`
	Duration time.Duration `json:"duration_ns"`
}

// EtcdState is the state of the etcd process on one host, as its supervisor sees it. It does not show whether etcd serves
// requests.
type EtcdState struct {
	Manifest bool      // etcd is meant to run: its manifest is present, or its unit is active or about to be
	PID      int       // the process ID on the host, or 0 if etcd is not running
	Paused   bool      // stopped by SIGSTOP
	Starts   int       // how often it was started since the agent came up
	Exits    int       // how often it exited since then
	LastExit *EtcdExit // nil if it never exited
	// Problem explains why a restart or reboot might start etcd with different settings, or not at all. It concerns the files
	// in the manifest directory, or the systemd unit. It is empty if nothing is wrong, and "; " separates several problems.
	Problem     string
	ProblemKind ProblemKind
	// NoDataVolume is true if the Problem is that etcd's static Pod has no volume for the data directory.
	NoDataVolume bool
	// VolatileData is true if a reboot would lose the data or the write-ahead log of etcd's static Pod.
	VolatileData bool
	// Outdated is true if the manifest has just changed, and a real kubelet has not yet stopped the etcd that it started from
	// the old manifest.
	Outdated bool
	// ByHand has the listen-client-urls of an etcd that runs outside its unit, with commas between them.
	ByHand string
	// LeftRunning lists the commands of Exec that left background processes which still run. System containers list none.
	LeftRunning string
	// Unit is the state of etcd's unit, such as "etcd.service is failed", or of its container in Docker; "" if etcd has neither.
	Unit string
	// ContainerExited is true if etcd's container in Docker was started, and has exited.
	ContainerExited bool
	// DataDir and WALDir are the host's directories of the etcd that was started last, with links followed.
	DataDir, WALDir string
	// Settings lists the settings that this etcd was given by flags, variables or its configuration file: a line "name=value"
	// for each, sorted by name, with the paths that etcd sees. It is "" if none was started, or if etcd refuses them.
	Settings string
}

// ProblemKind classifies EtcdState.Problem.
type ProblemKind string

// The kinds of problem.
const (
	ProblemByHand      ProblemKind = "by-hand"       // an etcd runs outside its unit
	ProblemVolatile    ProblemKind = "volatile-data" // a reboot empties its data directory
	ProblemNotEnabled  ProblemKind = "not-enabled"   // its unit is disabled or masked
	ProblemNotReloaded ProblemKind = "not-reloaded"  // systemd has not read the changed unit
	ProblemUnitDiffers ProblemKind = "unit-differs"  // the unit's files would start another etcd, or none
	ProblemManifests   ProblemKind = "manifests"     // a manifest is wrong, or there are several
	ProblemKubelet     ProblemKind = "kubelet"       // the kubelet or containerd is stopped or disabled

	ProblemRestartPolicy   ProblemKind = "restart-policy"   // Docker does not start its container at boot
	ProblemSecondContainer ProblemKind = "second-container" // Docker starts another container of etcd at boot
)

func (s EtcdState) String() string {
	text := "no manifest, not running"
	switch {
	case s.PID != 0 && s.Paused:
		text = fmt.Sprintf("paused (pid %d)", s.PID)
	case s.PID != 0:
		text = fmt.Sprintf("running (pid %d)", s.PID)
	case s.Unit != "":
		text = "not running, " + s.Unit
	case s.Manifest:
		text = "not running, waiting to be restarted"
	}
	if s.LastExit != nil {
		text += ", last " + s.LastExit.String()
	}
	return text
}

// EtcdExit describes how an etcd process exited.
type EtcdExit struct {
	Code   int    `json:"code"`             // exit status; -1 if a signal ended it
	Signal string `json:"signal,omitempty"` // "killed", "terminated", …
	Asked  bool   `json:"asked,omitempty"`  // the supervisor itself stopped it: manifest removed or changed, or unit stopped
	Words  string `json:"words,omitempty"`  // the last reason that it logged, if it exited by itself
	// Unknown is true if there is no exit status, because etcd was started by hand or its unit failed before starting etcd.
	// Code is then -1.
	Unknown bool `json:"unknown,omitempty"`
}

func (e EtcdExit) String() string {
	if e.Signal != "" {
		return "terminated by signal: " + e.Signal
	}
	text := fmt.Sprintf("exited with status %d", e.Code)
	if e.Unknown {
		text = "ended"
	}
	if e.Words != "" {
		text += ": " + e.Words
	}
	return text
}

// EtcdStart describes the data and flags that etcd was started with, as observed on the host just before the start.
type EtcdStart struct {
	// Data describes the contents of the data directory.
	Data DataOrigin `json:"data,omitempty"`
	// ClusterID and MemberID are those in the write-ahead log, 0 if there is none.
	ClusterID uint64 `json:"cluster_id,string,omitempty"`
	MemberID  uint64 `json:"member_id,string,omitempty"`
	Forced    bool   `json:"force_new_cluster,omitempty"` // --force-new-cluster
	Joins     bool   `json:"joins,omitempty"`             // --initial-cluster-state=existing
	// Unasked is true if the supervisor started etcd automatically, after etcd had exited or at boot.
	Unasked bool `json:"unasked,omitempty"`
	ByHand  bool `json:"by_hand,omitempty"` // etcd was started outside its systemd unit
}

// DataOrigin says where the data of an etcd came from. The zero value: unknown.
type DataOrigin string

// The origins of data.
const (
	NoData    DataOrigin = "none"  // the directory held no write-ahead log
	OwnData   DataOrigin = "own"   // the log is as the last etcd on this host left it
	OtherData DataOrigin = "other" // a different log was restored, copied or moved there
)

// BeginsAnew reports whether this start begins a new history: from a restored snapshot, by force, or on an empty disk
// without joining a cluster.
func (s EtcdStart) BeginsAnew() bool {
	return s.Data == OtherData || (s.Data == NoData && !s.Joins) || (s.Forced && s.Data != NoData)
}

// HostEvent is something that happened on a host: etcd started, etcd exited, power.
type HostEvent struct {
	Host string
	Kind HostEventKind
	Exit *EtcdExit // EtcdExited only
	Text string    // a human-readable description
	// Start describes how an etcd was started. EtcdStarted only.
	Start *EtcdStart
	Part  *ManifestPart // ManifestUnimitated only
}

// HostEventKind is the kind of an event on a host.
type HostEventKind string

// The events of a host.
const (
	EtcdStarted   HostEventKind = "etcd-started"
	EtcdExited    HostEventKind = "etcd-exited"
	EtcdBackOff   HostEventKind = "etcd-back-off" // exited again; the agent waits before the next start
	ManifestBad   HostEventKind = "manifest-bad"  // the host's files cannot start etcd, or a real kubelet may treat them differently; see Text
	HostPowered   HostEventKind = "host-on"
	HostUnpowered HostEventKind = "host-off"
	HostDestroyed HostEventKind = "host-destroyed"
	AgentLost     HostEventKind = "agent-lost" // an internal error of firedrill
	// EtcdUnobserved: the agent did not see an etcd start, or cannot follow a manifest's script. So the evidence is incomplete.
	EtcdUnobserved HostEventKind = "etcd-unobserved"
	// ManifestUnimitated: a manifest has a part that the imitated kubelet ignores.
	ManifestUnimitated HostEventKind = "manifest-unimitated"
	// CommandUnsupported: the built-in command that Text names has refused a call which its original may accept.
	CommandUnsupported HostEventKind = "command-unsupported"
	// KubeletSettingChanged: the imitated kubelet has started with a change to the file or variable that Text names, and ignores it.
	KubeletSettingChanged HostEventKind = "kubelet-setting-changed"
	// KubeletSettingMissing: the imitated kubelet runs etcd without the file that Text names, which the node was given.
	KubeletSettingMissing HostEventKind = "kubelet-setting-missing"
)
