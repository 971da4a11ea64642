package starter

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// checkCluster returns an error if the script does not support the cluster as a whole.
func (s *site) checkCluster() error {
	c := s.cluster
	if err := s.checkVersion(); err != nil {
		return versionError{err}
	}

	switch {
	case s.Joins && len(s.members) < 3:
		return errors.New("a cluster of fewer than three members loses quorum when one member fails")
	case s.NeedsPassword && len(c.Auth.Passwords) == 0:
		return errors.New("the runbook must log in to etcd, but cluster.yaml has no passwords")
	case s.Restores && c.Job != nil && c.Job.Decrypt != "":
		return errors.New("the backups are encrypted")
	}
	return nil
}

func (s *site) checkVersion() error {
	v := s.version()
	running := s.cluster.EtcdVersion
	lacksBump := v.isPatchBefore(4, 27) || v.isPatchBefore(5, 10) // etcd-io/etcd 16193 added --bump-revision
	upgrade := "3.5.10 or later"
	if v.minor == 4 {
		upgrade = "3.4.27 or a later 3.4, or to " + upgrade
	}

	switch {
	case running != "" && (v.minor < 4 || v.minor > 7):
		return fmt.Errorf("the starter runbooks and their backup job require etcd 3.4 to 3.7, but the nodes run %s", running)
	case s.Installs:
		return nil
	case v.isPatchBefore(4, 19): // etcd-io/etcd 13475
		return fmt.Errorf("the health check of etcd %s cannot tell an alarm from a lost quorum, as the runbooks require: upgrade to %s", running, upgrade)
	case lacksBump && s.NewCluster:
		return fmt.Errorf("etcd %s cannot bump the revision, as %s and %s require: upgrade to %s", running, restoreFile, rebuildFile, upgrade)
	case v.isPatchBefore(5, 2) && s.file == quotaFile: // checkHealth in server/etcdserver/api/etcdhttp excludes only one alarm
		return fmt.Errorf("the health check of etcd %s cannot tell an exceeded quota from a lost quorum, as %s requires: upgrade to %s", running, quotaFile, upgrade)
	}
	return nil
}

// checkMember returns an error if the script does not support a host.
func (s *site) checkMember(m member) error {
	switch {
	case m.Container != nil && m.Container.Provisional:
		return fmt.Errorf("the image %s may change etcd's settings or data when it starts", m.Image)
	case m.setup() != s.setup:
		return fmt.Errorf("etcd's start method, volume type or client connection settings differ from those on %s", s.members[0].Hostname)
	case s.Restarts && slices.ContainsFunc(m.MountPaths(), func(dir string) bool { return isWithin(dir, m.DataDir+"/member") }):
		return fmt.Errorf("%s/member is or contains a mount point, so it cannot be moved aside", m.DataDir)
	case s.Joins && m.LogIsMountPoint():
		return fmt.Errorf("a new member cannot create its write-ahead log in the mount point %s: set wal-dir to a directory inside it", m.LogDir())
	case !s.Installs && strings.Contains(m.setting("initial-advertise-peer-urls"), ","):
		return errors.New("the member has several peer URLs")
	case m.setting("listen-client-http-urls") != "":
		return errors.New("listen-client-http-urls moves etcd's health check away from its client URL")
	case s.HasTLS && m.OperatorTLS.CA == "":
		return errors.New("no file specifies the CA of etcd's certificate: add the CA to client-certificates in cluster.yaml")
	case s.anyMember(func(other member) bool { return other.Host != m.Host && other.ClientURL == m.ClientURL }) && !localURL.MatchString(m.ClientURL):
		return fmt.Errorf("the client URL %s may point to another member", m.ClientURL)
	}

	if err := s.checkDirectories(m); err != nil {
		return err
	}
	switch {
	case s.InPod:
		return checkPod(m)
	case s.InDocker:
		return s.checkContainer(m)
	}
	return nil
}

var (
	localURL = lazyregexp.New(`//(localhost|127\.[\d.]+|0\.0\.0\.0):`)
	// ownFileSystem matches unit settings that make etcd's paths or user differ from the host's (systemd.exec(5)).
	ownFileSystem = lazyregexp.New(`(?im)^\s*(DynamicUser\s*=\s*(1|y|t|on)|(RootDirectory|RootImage)\s*=\s*/).*`)
)

func (s *site) checkDirectories(m member) error {
	wal := m.walDir()
	if !s.Installs && wal != "" && (isWithin(m.DataDir, wal) || isWithin(wal, m.DataDir+"/member")) {
		return fmt.Errorf("wal-dir %s overlaps the data in %s", wal, m.DataDir)
	}
	for _, target := range m.BindTargets {
		if isWithin(m.DataDir, target) || isWithin(target, m.DataDir) || isWithin(wal, target) {
			return fmt.Errorf("the unit's BindPaths= mounts %s, so the host may have etcd's data at another path", target)
		}
	}
	for _, f := range m.sources() {
		if line := ownFileSystem.Find(f.Content); line != nil {
			return fmt.Errorf("%s has %s, so etcd's paths and user are not those of the host", pathOnNode(f), strings.TrimSpace(string(line)))
		}
	}
	return nil
}

func isWithin(name, dir string) bool { return strings.HasPrefix(name+"/", dir+"/") }

func checkPod(m member) error {
	if path.Dir(m.Manifest) != path.Dir(harness.ManifestPath) {
		return fmt.Errorf("%s is not in kubeadm's directory, so another program may manage etcd", m.Manifest)
	}
	at := slices.IndexFunc(m.Files, func(f layout.File) bool { return f.Path == m.Manifest })
	if at < 0 {
		return fmt.Errorf("%s is not among the node's files", m.Manifest)
	}
	pod, err := staticpod.Parse(m.Files[at].Content)
	if err == nil && (pod.Container != "etcd" || pod.Namespace != "kube-system") {
		return errors.New("etcd does not run in a container named etcd in the kube-system namespace, as it does with kubeadm")
	}
	return err
}

func (s *site) checkContainer(m member) error {
	switch {
	case !s.FindsContainer && (!s.HasUnit || s.IsUnpublished):
		return errors.New("etcd's container has no name")
	case s.IsUnpublished && (s.Joins || s.HasTLS):
		return errors.New("the host cannot reach etcd's client URL, because its port is not published")
	case isWithin(m.walDir(), layout.DockerVolumes) && !isWithin(m.walDir(), path.Join(layout.DockerVolumes, m.volume(), "_data")):
		return errors.New("the write-ahead log is on a separate named volume")
	}
	return nil
}
