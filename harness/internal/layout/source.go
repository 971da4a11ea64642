package layout

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// source is a unit, a manifest, a Compose project or a command that should start etcd.
type source interface {
	// read sets the node's process and its runner.
	read(*node) error
	// isAbsent reports whether the node lacks the source, or the source starts a program other than etcd.
	isAbsent(*node) bool
}

// runner implements the parts of reading a member that depend on its Supervisor.
type runner interface {
	// onHost translates a path as etcd sees it into the path on the host. If there is none, the error is a relative clause
	// ("which is not in ...") that the caller appends to the path.
	onHost(name string) (string, error)
	// finish determines and checks the prerequisites for starting etcd. It is called after etcd's settings are read.
	finish() error
}

const etcdUnit = "etcd.service"

// etcdSource returns the source that cluster.yaml names, or else the most likely one among the files.
func (n *node) etcdSource(given settings) source {
	_, hasPod := n.file(harness.ManifestPath)
	units := n.unitNames()
	start := cmp.Or(given.Hosts[n.Hostname].DockerStart, given.DockerStart)
	switch {
	case start != "":
		return startCommand{text: start, place: n.cluster.place(given.file, lineIn(&given.top, "docker-start", start))}
	case given.Unit != "":
		return unitSource{name: serviceName(given.Unit)}
	case given.Manifest != "" || hasPod:
		return manifestSource(path.Clean(cmp.Or(given.Manifest, harness.ManifestPath)))
	case slices.Contains(units, etcdUnit):
		return unitSource{name: etcdUnit}
	}
	for _, unit := range units {
		if s := (unitSource{name: unit}); n.callsDocker(unit) && n.hasContainer(s) {
			return s
		}
	}
	switch projects := n.composeFiles(); {
	case len(units) == 1 && (projects == nil || n.runsEtcd(units[0])):
		return unitSource{name: units[0], guessed: true}
	case projects != nil:
		return projects
	}
	return noSource{}
}

type noSource struct{}

func (noSource) isAbsent(*node) bool { return true }

func (noSource) read(n *node) error {
	return hint.Add(fmt.Errorf("%s has neither etcd.service nor %s, nor a Compose file with etcd", path.Join(n.cluster.Name, n.Hostname), harness.ManifestPath),
		"copy the files listed by `systemctl cat etcd`, with their paths; or set `unit:`, `manifest:` or `docker-start:` (a `docker run` script) in %s",
		settingsFile)
}

type unitSource struct {
	name    string
	guessed bool // chosen only because the node has no other unit
}

func (s unitSource) read(n *node) error { return n.readUnit(s.name) }

func (s unitSource) isAbsent(n *node) bool {
	_, err := n.scratch().readService(s.name)
	return err != nil || (s.guessed && !n.runsEtcd(s.name))
}

type manifestSource string

func (s manifestSource) read(n *node) error { return n.readPod(string(s)) }

func (s manifestSource) isAbsent(n *node) bool {
	_, found := n.file(string(s))
	return !found
}

// inUnit is an etcd that systemd runs.
type inUnit struct{ node *node }

func (inUnit) onHost(name string) (string, error) { return name, nil }

func (u inUnit) finish() error {
	u.node.findUnitPaths()
	return u.node.checkNeeds()
}

// inPod is an etcd in a static Pod.
type inPod struct{ node *node }

func (p inPod) onHost(inside string) (string, error) {
	name, mount := p.node.pod.OnHost(inside)
	if mount == nil {
		return name, errors.New("which is not in a hostPath volume")
	}
	return name, nil
}

func (p inPod) finish() error {
	p.node.findPodPaths()
	return nil
}
