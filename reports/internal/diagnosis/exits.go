package diagnosis

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// aPath matches an absolute path in a message, and not a URL.
var aPath = lazyregexp.New(`(?:^|[ "(])(/[\w./@-]+)`)

func pathIn(message string) string {
	if m := aPath.FindStringSubmatch(message); m != nil {
		return m[1]
	}
	return ""
}

func permissionDenied(d *drill) *mistake {
	hosts := d.hosts(func(h string) bool { return strings.Contains(d.lastWords(h), "permission denied") })
	if hosts == nil {
		return nil
	}
	host := hosts[0]
	file := pathIn(d.lastWords(host))
	m := &mistake{
		text:   fmt.Sprintf("etcd on %s exits, because its user cannot access %s (permission denied).", words.And(hosts), cmp.Or(file, "its files")),
		remedy: "Before etcd starts, use chown and chmod to give its user access to each file that you created or replaced.",
	}
	e := last(d.Effects, func(e harness.StepEffect) bool { return e.Host == host && strings.HasPrefix(file+"/", e.Name+"/") })
	m.line = d.lineOf(e, chowns, chmods, makesKey)
	dataDir := d.dataDir(host)
	if l := d.restoreOn(host); l != nil && strings.HasPrefix(file, dataDir) {
		m.text = fmt.Sprintf("etcd on %s exits, because its user cannot open the restored data in %s (permission denied).", words.And(hosts), dataDir)
		m.remedy = "After the restore, use chown -R to make etcd's user the owner of the data directory."
		if e == nil || e.Change != harness.ChangeOwner || strings.HasPrefix(e.After, "root:") {
			m.line = cmp.Or(lastOf(d.after(l), chowns), l)
		}
		return d.unlessTried(m, lastOf(d.after(l), all(chowns, has("-R", "--recursive"), either(failed, names(dataDir)))))
	}
	return m
}

// exitReasons are etcd's errors at its start, from bootstrap.go in etcdserver, server/config and etcdmain. Each has the
// setting that it concerns, if any.
var exitReasons = []struct {
	pattern                  *lazyregexp.Regexp
	because, setting, remedy string
}{
	{
		lazyregexp.New(`error validating peerURLs`), "its initial-cluster differs from the cluster's member list", "initial-cluster",
		"Use the ETCD_INITIAL_CLUSTER that etcdctl member add prints, and add one member at a time.",
	},
	{
		lazyregexp.New(`cannot fetch cluster info`), "it has no data, and no other member in its initial-cluster responds", "initial-cluster",
		"Wait until one member is healthy before others join it, and list that member in their initial-cluster.",
	},
	{
		lazyregexp.New(`already been bootstrapped`), "it has no data, but its member has already been bootstrapped in the cluster", "initial-cluster-state",
		replaceMember,
	},
	{lazyregexp.New(`permanently removed`), "its member was removed from the cluster", "", joinCluster},
	{lazyregexp.New(`find local name`), "", "name", "Use the same name in the member's settings and in initial-cluster."},
	{lazyregexp.New(`initial.cluster`), "", "initial-cluster", "List the member in initial-cluster with its initial-advertise-peer-urls."},
	{lazyregexp.New(`does not match public key`), "a certificate does not match its key", "", "Install each certificate together with its key."},
	{lazyregexp.New(`address already in use`), "", "", "Stop the other etcd first, and wait until it has exited."},
	{lazyregexp.New(`invalid database|failed to recover v3 backend|crc mismatch`), "", "", replaceMember},
}

// aSetting matches the setting in etcd's complaint about a flag or a variable.
var aSetting = lazyregexp.New(`(?: --?|ETCD_)([A-Za-z][\w-]+)`)

// etcdExits detects an etcd exit that has a known reason or can be traced to a line.
func etcdExits(d *drill) *mistake {
	hosts := d.hosts(func(h string) bool { return d.lastWords(h) != "" })
	if hosts == nil || len(d.lines) == 0 { // if no step ran, the disaster caused the exits
		return nil
	}
	host := hosts[0]
	said := d.lastWords(host)
	if strings.Contains(said, "tls: ") && len(d.FlawedCertificates) > 0 {
		return nil // certificateFlawed names the file
	}
	m := &mistake{text: fmt.Sprintf("etcd on %s exits: %s", host, quote(said))}
	name := ""
	if match := aSetting.FindStringSubmatch(said); match != nil {
		name = match[1]
	}
	for _, reason := range exitReasons {
		if reason.pattern.MatchString(said) {
			m.remedy = reason.remedy
			name = cmp.Or(reason.setting, name)
			if reason.because != "" {
				m.text = fmt.Sprintf("etcd on %s exits, because %s.", host, reason.because)
				m.line = d.starter(host)
			}
			break
		}
	}
	if file := pathIn(said); file != "" {
		m.line = cmp.Or(d.lineOf(d.effectOn(host, file)), d.addedBy(host, file), m.line)
	} else if name != "" {
		m.line = cmp.Or(d.setter(host, name), m.line)
	}
	if m.line == nil && m.remedy == "" {
		return noDiagnosis
	}
	return m
}
