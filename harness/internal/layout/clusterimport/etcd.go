package clusterimport

import (
	"cmp"
	"path"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// readEtcd collects the files of the node's etcd, and detects what cannot be derived from them, such as its mount points.
func (n *node) readEtcd(units map[string]string) {
	n.member = n.survey.AddEtcd(n.etcd.unit, n.etcd.manifest, n.etcd.dockerStart)
	if n.member.Container != nil {
		n.survey.Add("/etc/docker/daemon.json")
	}
	n.findBoot(units)
	if n.etcd.unit != "" {
		properties := n.properties(n.etcd.unit)
		n.compareUnit(properties)
		n.addDependents(properties, units)
	}
	if isPath(n.member.DataDir) {
		n.compareDataDir()
		n.findMounts()
		n.findDatabaseSize()
	}
	if isPath(n.member.TLS.Cert) {
		a, _ := n.shell.try(listReadable, path.Dir(n.member.TLS.Cert)) // ignore the status: find fails if even one directory is inaccessible
		n.readable = strings.Split(a.text(), "\n")
	}
}

// askEtcd finds out what only the running etcd can tell. It must run after the files and the tools are known. auth is the
// method in an existing directory.
func (n *node) askEtcd(auth string) {
	n.findCertificates()
	if n.hasEtcd() {
		n.findOperator()
		n.findVersion()
		n.findAuth(auth)
		n.findPeers()
		n.addListedNames()
	}
	n.tryJobs()
}

// versionIn matches the version in etcd's answer, in the output of its program, and in the tag of an image.
var versionIn = lazyregexp.New(`(?:"etcdserver":"|etcd Version: |:v?)(3\.\d+\.\d+)`)

func (n *node) findVersion() {
	response, err := n.send(askVersion, n.clientPort(n.operator))
	found := versionIn.FindStringSubmatch(response + " " + n.member.Image)
	if found == nil && n.files[n.member.Program].program { // run only a binary: a wrapper script might start the server
		found = versionIn.FindStringSubmatch(n.shell.ask(showVersion, n.member.Program))
	}
	if found == nil {
		n.versionError = orUnexpected(err, response)
		n.note("could not determine the etcd version; set etcd-version in %s: %v", settingsFile, n.versionError)
		return
	}
	n.version = found[1]
}

// addDependents adds the running services that stop with etcd's unit, because a runbook must start them again.
func (n *node) addDependents(properties, units map[string]string) {
	for _, relation := range []string{"RequiredBy", "BoundBy", "ConsistsOf"} {
		for unit := range strings.FieldsSeq(properties[relation]) {
			if units[unit] == "active" {
				n.survey.AddUnit(unit)
			}
		}
	}
}

// compareUnit notes where the unit that systemd runs differs from the copied files.
func (n *node) compareUnit(properties map[string]string) {
	if properties["NeedDaemonReload"] == "yes" {
		n.note("the files of %s have changed since systemd read them, so the running etcd may differ", n.etcd.unit)
	}
	for name := range strings.FieldsSeq(properties["DropInPaths"]) {
		if !n.survey.Has(name) {
			n.note("the drill's %s lacks the drop-in %s", n.etcd.unit, name)
		}
	}
}

// compareDataDir notes where the data directory differs from a drill's in a way that runbooks notice.
func (n *node) compareDataDir() {
	dir := n.member.DataDir
	target := n.shell.ask(resolvePath, dir)
	owner := n.shell.ask(showOwner, cmp.Or(target, dir))
	if owner == "" {
		n.note("could not determine the owner of %s", dir)
		return
	}
	if _, err := strconv.Atoi(n.member.User); err != nil && owner != n.member.User { // a container's user may be a number
		n.note("%s is owned by %s, but in a drill it is owned by %s", dir, owner, n.member.User)
	}
	if target != dir {
		n.note("%s resolves to %s through a symlink, which a drill does not reproduce", dir, target)
	}
}
