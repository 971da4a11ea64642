package layout

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
)

// UnitFiles is like UnitSettings, but also returns the paths of the files that it read. If the settings cannot be derived,
// config is nil and the last path is the invalid file.
func UnitFiles(root, unit, hostname string) (paths []string, config *etcdconfig.Config) {
	n := &node{Hostname: hostname, cluster: &Cluster{}, root: root}
	if n.readUnit(unit) != nil || n.readConfig() != nil {
		return n.Sources, nil
	}
	return n.Sources, n.config
}

// ContainerFiles is like UnitFiles, for an etcd in Docker. unit may be "". pod describes the container that the files would
// create now; only its Name, Argv, Env, Dir, Mounts and RestartPolicy are set.
func ContainerFiles(root, hostname, unit string, c *Container) (paths []string, pod *staticpod.Pod, err error) {
	n, err := readRunningHost(root, hostname, unit, c)
	if err != nil {
		return n.Sources, nil, err
	}
	if n.Container == nil {
		return n.Sources, nil, fmt.Errorf("%s: %s starts etcd without a container", n.start, unit)
	}
	if err := n.readConfig(); err != nil {
		return n.Sources, nil, err
	}
	d := n.created.etcds[0]
	pod = &staticpod.Pod{Name: n.Container.Name, Argv: d.process.Args, Env: d.process.Env, Dir: d.process.Dir, RestartPolicy: d.Restart}
	for _, m := range d.Mounts {
		if onHost, err := d.onHost(m.Inside); err == nil {
			pod.Mounts = append(pod.Mounts, staticpod.Mount{Inside: m.Inside, OnHost: onHost, HostPath: onHost})
		}
	}
	return n.Sources, pod, nil
}

// ContainerInputs returns the result of Inputs for the container that the files would create now, or nil.
func ContainerInputs(root, hostname, unit string, c *Container) []string {
	n, err := readRunningHost(root, hostname, unit, c)
	if err != nil || n.Container == nil {
		return nil
	}
	d := n.created.etcds[0]
	return Inputs(slices.Concat(d.Entrypoint, d.Command), d.Env)
}

// Inputs returns a container's command line and variables in a form that can be compared.
func Inputs(argv, env []string) []string { return slices.Concat(argv, variablesWith("", env)) }

func readRunningHost(root, hostname, unit string, c *Container) (*node, error) {
	n := &node{Hostname: hostname, cluster: &Cluster{}, root: root, declared: c}
	if unit == "" {
		return n, startCommand{text: c.Start, place: c.Source}.read(n)
	}
	return n, n.readUnit(unit)
}
