package layout

import (
	"fmt"
	"path"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Supervisor is the program that keeps etcd running.
type Supervisor string

// The supervisors.
const (
	Systemd Supervisor = "systemd"
	Kubelet Supervisor = "kubelet"
	Docker  Supervisor = "docker"
)

// The units of the supervisors.
const (
	KubeletUnit = "kubelet.service"
	DockerUnit  = "docker.service"
)

// Supervision describes how a host runs its etcd. Each supervisor has one implementation.
type Supervision interface {
	Supervisor() Supervisor
	// String completes the words "etcd runs as".
	String() string
	// Units returns the units on which etcd depends. The first unit restarts etcd, or runs the program that restarts it.
	Units() []string
	// Role returns the prefix that identifies the first of Units in setting names, such as "unit" in unit:Restart.
	Role() string
	// ManifestDir returns the directory of static Pods, or "" if the host runs none.
	ManifestDir() string
	// StopCommand describes how the drill stops etcd, for display.
	StopCommand() string
	// OnNewHost describes the state of etcd on a replacement host, for display.
	OnNewHost() string
	// JournalCommand returns a command that prints the supervisor's latest log lines about etcd, or "" for a static Pod, about
	// which only the kubelet logs.
	JournalCommand() string
}

// Supervision returns how the host runs etcd: under Docker if etcd has a container, under the kubelet if the host has static
// Pods, and otherwise under systemd.
func (m Member) Supervision() Supervision {
	switch {
	case m.Container != nil && m.Unit != "":
		return containerOfUnit{systemdUnit(m.Unit)}
	case m.Container != nil:
		return restartPolicy{isCreated: m.Container.Create != "" && !m.Container.EmptyReplacement}
	case m.Manifest != "":
		return staticPod(m.Manifest)
	}
	return systemdUnit(m.Unit)
}

// Supervisor returns the program that keeps the member's etcd running.
func (m Member) Supervisor() Supervisor { return m.Supervision().Supervisor() }

// HasKubelet reports whether the host runs static Pods.
func (m Member) HasKubelet() bool { return m.Supervisor() == Kubelet }

// HasKubelets reports whether the members are static Pods.
func (c *Cluster) HasKubelets() bool { return c.Supervisor == Kubelet }

const enabledButStopped = "its etcd is enabled but stopped, and has no data"

// systemdUnit is the name of a unit that runs etcd.
type systemdUnit string

func (systemdUnit) Supervisor() Supervisor { return Systemd }
func (u systemdUnit) String() string       { return string(u) }
func (u systemdUnit) Units() []string      { return []string{string(u)} }
func (systemdUnit) Role() string           { return "unit" }
func (systemdUnit) ManifestDir() string    { return "" }
func (systemdUnit) OnNewHost() string      { return enabledButStopped }
func (u systemdUnit) StopCommand() string  { return "systemctl stop " + string(u) }

// JournalCommand filters out etcd's usage text, whose lines are empty or indented, and systemd's CPU accounting.
func (u systemdUnit) JournalCommand() string {
	return fmt.Sprintf("journalctl --output=cat --lines=500 --unit=%s | grep -v -e '^$' -e '^  ' -e ': Consumed .* CPU time'", words.Quote(string(u)))
}

// staticPod is the path of etcd's manifest.
type staticPod string

func (staticPod) Supervisor() Supervisor { return Kubelet }
func (staticPod) String() string         { return "a static Pod" }
func (staticPod) Units() []string        { return []string{KubeletUnit, "containerd.service"} }
func (staticPod) Role() string           { return "kubelet" }
func (p staticPod) ManifestDir() string  { return path.Dir(string(p)) }
func (staticPod) OnNewHost() string      { return enabledButStopped }
func (staticPod) StopCommand() string    { return "its Pod is stopped" }
func (staticPod) JournalCommand() string { return "" }

// restartPolicy is the Supervision of a container that has no unit, so only Docker's restart policy keeps it running.
type restartPolicy struct {
	isCreated bool // the container already exists on a replacement host
}

func (restartPolicy) Supervisor() Supervisor { return Docker }
func (restartPolicy) String() string         { return "a Docker container" }
func (restartPolicy) Units() []string        { return []string{DockerUnit} }
func (restartPolicy) Role() string           { return "docker" }
func (restartPolicy) ManifestDir() string    { return "" }
func (restartPolicy) StopCommand() string    { return "docker stop" }

func (r restartPolicy) OnNewHost() string {
	if r.isCreated {
		return "etcd's container is created but stopped, and has no data"
	}
	return "it has etcd's image, but no container and no data"
}

// JournalCommand selects dockerd's errors from starting a container, on request or at boot (see restore in Docker's
// daemon/daemon.go).
func (restartPolicy) JournalCommand() string {
	return systemdUnit(DockerUnit).JournalCommand() + " | grep -e '/start returned error' -e 'failed to start container'"
}

// containerOfUnit is the Supervision of a Docker container that a systemd unit starts.
type containerOfUnit struct{ systemdUnit }

func (containerOfUnit) Supervisor() Supervisor { return Docker }
func (c containerOfUnit) String() string       { return "a container run by " + c.systemdUnit.String() }
func (c containerOfUnit) Units() []string      { return append(c.systemdUnit.Units(), DockerUnit) }
