package clusterimport

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

func hostNamed(hosts []layout.DirectoryHost, hostname string) (layout.DirectoryHost, bool) {
	for _, h := range hosts {
		if h.Member.Hostname == hostname {
			return h, true
		}
	}
	return layout.DirectoryHost{}, false
}

// preferCopiedEtcd selects the unit or the static Pod that an existing directory describes, because a node may have a second etcd.
// If a member no longer uses it, etcd is searched as for an import.
func (n *node) preferCopiedEtcd(o Options, copies []layout.DirectoryHost, units map[string]string) Options {
	at := slices.IndexFunc(copies, func(h layout.DirectoryHost) bool { return h.HasEtcd })
	if at < 0 {
		return o
	}
	m := copies[at].Member
	isInUse := units[m.Unit] == "active" || (isPath(m.Manifest) && n.stat(m.Manifest).isRegular())
	isOtherHost := n.copied.Member.Hostname != "" && !n.copied.HasEtcd
	if isInUse || isOtherHost {
		o.Unit = m.Unit
		o.Manifest = m.Manifest
	}
	return o
}

var unitFile = lazyregexp.New(`/systemd/system/\w[\w@:.-]*\.(service|timer)$`)

// addCopiedFiles reads the files of an existing directory that the import's own search has not reached.
func (n *node) addCopiedFiles() {
	for _, name := range sortedKeys(n.copied.Files) {
		if isSharedCrontab(name) && !n.survey.Has(name) {
			for _, f := range n.fetch(name) {
				n.blankOtherEntries(f, nil)
			}
		}
		n.survey.Add(name)
		if unitFile.MatchString(name) {
			n.survey.Add("/etc/systemd/system/" + path.Base(name) + ".d/*.conf")
		}
	}
}

// copiedTimers returns the names of the node's timers in an existing directory.
func (n *node) copiedTimers() (timers []string) {
	for _, name := range sortedKeys(n.copied.Files) {
		if unitFile.MatchString(name) && path.Ext(name) == ".timer" && !strings.HasSuffix(name, "@.timer") {
			timers = append(timers, path.Base(name))
		}
	}
	return timers
}

// servicesOfCopiedTimers is needed because systemd does not list the service of a disabled timer.
func (n *node) servicesOfCopiedTimers() (services []string) {
	for _, timer := range n.copiedTimers() {
		services = append(services, strings.TrimSuffix(timer, ".timer")+".service")
	}
	return services
}
