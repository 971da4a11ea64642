package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Messages of systemctl, Ansible and Docker. The runbook's trace has these names too, but a drill of a user's data stores no trace.
var (
	noSuchUnit      = lazyregexp.New(`Unit (?:file )?(\S+) (?:not found|not loaded|does not exist)|find the requested service ([^\s:]+)`)
	noSuchContainer = lazyregexp.New(`No such container: (\S+)`)
)

// missedAtFailure returns the name that a pattern captures in the error of the command that failed on a host, or "".
func (d *drill) missedAtFailure(message *lazyregexp.Regexp) string {
	if d.failure == nil || d.failure.Host == "" {
		return ""
	}
	match := message.FindStringSubmatch(d.failure.output)
	if match == nil {
		return ""
	}
	return cmp.Or(match[1:]...)
}

// unitNotFound detects a recovery that ends at a wrong name for a unit.
func unitNotFound(d *drill) *mistake {
	name := d.missedAtFailure(noSuchUnit)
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
	name := d.missedAtFailure(noSuchContainer)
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
