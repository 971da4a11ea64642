package layout

import (
	"fmt"
	"path"

	"github.com/etcd-firedrill/firedrill/harness/words"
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
	// Units returns the units on which etcd depends. The first one restarts etcd, or the program that does.
	Units() []string
	// Role names the first unit in settings such as unit:Restart.
	Role() string
	// ManifestDir returns the directory of static Pods, or "" if the host runs none.
	ManifestDir() string
	// StopCommand tells people how the drill stops etcd.
	StopCommand() string
	// OnNewHost tells people the state of etcd on a host that replaces a lost one.
	OnNewHost() string
	// JournalCommand prints the supervisor's last lines about etcd. It is empty if only the node's kubelet has any.
	JournalCommand() string
}

// Supervision returns that of Docker if etcd has a container, that of the kubelet for a host with static Pods, and else systemd's.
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

// Supervisor returns the supervisor of Supervision.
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

// JournalCommand leaves out etcd's usage, whose lines are empty or indented, and systemd's accounting.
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

// restartPolicy is a container that dockerd alone keeps running.
type restartPolicy struct {
	isCreated bool // a new host has the container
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

// JournalCommand prints why a start has failed, by a request or at boot (restore in Docker's daemon/daemon.go).
func (restartPolicy) JournalCommand() string {
	return systemdUnit(DockerUnit).JournalCommand() + " | grep -e '/start returned error' -e 'failed to start container'"
}

// containerOfUnit is a container of Docker that a unit starts.
type containerOfUnit struct{ systemdUnit }

func (containerOfUnit) Supervisor() Supervisor { return Docker }
func (c containerOfUnit) String() string       { return "a container run by " + c.systemdUnit.String() }
func (c containerOfUnit) Units() []string      { return append(c.systemdUnit.Units(), DockerUnit) }
