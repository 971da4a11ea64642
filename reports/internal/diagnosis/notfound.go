package diagnosis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// missedAtFailure returns the name of something that the failed command did not find, and that the user's nodes lack too; or "".
func (d *drill) missedAtFailure(kind harness.LackKind) string {
	f := d.failure
	if f == nil || f.Host == "" || d.RunbookTrace == nil {
		return ""
	}
	for _, s := range d.RunbookTrace.Sightings {
		isMistake := s.Missing.Kind == kind && s.Confirmed == nil && !s.Probe
		isAtFailure := s.Missing.Host == f.Host && s.Missing.Place == f.step.Place
		if isMistake && isAtFailure && strings.Contains(f.output, s.Missing.Name) { // a script behind ssh may have gone on
			return s.Missing.Name
		}
	}
	return ""
}

// unitNotFound detects a recovery that ends at a wrong name for a unit.
func unitNotFound(d *drill) *mistake {
	name := d.missedAtFailure(harness.LacksUnit)
	if name == "" {
		return nil
	}
	host := d.failure.Host
	m := &mistake{fmt.Sprintf("%s has no unit %s.", host, name), "Correct the unit's name, or install the unit before this line.", d.failure.line}
	switch {
	case strings.TrimSuffix(name, ".service") != "etcd":
	case d.wasSupervisedBy(host, "pod"):
		m.text += " Its etcd is a static Pod."
		m.remedy = "To stop etcd, move its manifest out of the kubelet's directory. To start it, move the manifest back."
	case d.wasSupervisedBy(host, "docker"):
		m.text += " Its etcd runs in Docker."
		m.remedy = "Stop and start etcd's container with docker or docker compose."
	}
	return m
}

// containerNotFound detects a recovery that ends at a wrong name for a container, or at one that does not exist at that point.
func containerNotFound(d *drill) *mistake {
	name := d.missedAtFailure(harness.LacksContainer)
	if name == "" {
		return nil
	}
	return &mistake{
		fmt.Sprintf("%s had no container named %s.", d.failure.Host, name),
		"Use the name that docker ps --all shows, which may differ from the Compose service. On a new machine, create the container first.",
		d.failure.line,
	}
}

// wasSupervisedBy reports whether a host had this kind of entry in HostSettings.Supervision before the disaster.
func (d *drill) wasSupervisedBy(host, kind string) bool {
	return slices.ContainsFunc(d.Settings.Before.Hosts[host].Supervision, func(s string) bool { return strings.HasPrefix(s, kind+":") })
}
