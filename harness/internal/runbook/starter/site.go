package starter

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// site is the user's cluster as one script sees it.
type site struct {
	setup

	Restores   bool // the script is restore.sh
	Rebuilds   bool // the script is rebuild.sh
	Joins      bool // the script is replace-member.sh
	Installs   bool // the script is install-backup.sh, and stands for the backup job
	NewCluster bool // the script starts a new cluster from one database
	Restarts   bool // the script stops and starts etcd

	Tool           string // the etcd tool that the script requires: etcdctl or etcdutl
	SnapshotTool   string // the tool that reads a database file, or "" if the nodes have none
	SearchesImages bool   // a Kubernetes node lacks Tool, so the script takes it from etcd's image

	NamesPeerURL    bool // the hosts' files have the setting initial-advertise-peer-urls
	LastSettingWins bool // systemd starts etcd without a script, so the last of several values is the effective one
	HasPeerTLS      bool
	KnowsOwner      bool // etcd's user is known; otherwise new data gets the owner of the data directory
	NeedsPath       bool // sudo's PATH may lack crictl or docker
	NeedsPassword   bool
	RecoversPatroni bool

	Warnings []string

	file    string
	cluster *layout.Cluster
	members []member
}

// setup describes how a host runs etcd. It must be the same on all hosts.
type setup struct {
	InPod, InDocker     bool
	HasUnit, HasCompose bool
	FindsContainer      bool // the container can be identified by its name or Compose labels
	HasVolume           bool // the data is in a named volume
	IsUnpublished       bool // the client port is reachable only at the container's own address
	HasTLS              bool // clients connect with TLS
}

// newSite returns the site of one script, or an error if the script does not support the cluster.
func newSite(c *layout.Cluster, file string) (*site, error) {
	s := &site{file: file, cluster: c}
	for _, m := range c.Members {
		s.members = append(s.members, newMember(m))
	}
	s.Restores = file == restoreFile
	s.Rebuilds = file == rebuildFile
	s.Joins = file == replaceFile
	s.Installs = file == installFile
	s.NewCluster = s.Restores || s.Rebuilds
	s.Restarts = s.NewCluster || s.Joins

	s.setup = s.members[0].setup()
	s.KnowsOwner = !s.anyMember(func(m member) bool { return !m.knowsOwner() })
	s.NeedsPath = (s.InPod || s.InDocker) && s.anyMember(member.hasShortPath)
	s.NamesPeerURL = !s.anyMember(func(m member) bool { return !m.namesPeerURL() })
	s.LastSettingWins = s.HasUnit && !s.InDocker && !s.anyMember(member.hasStartScript)
	s.HasPeerTLS = !s.anyMember(func(m member) bool { return m.TLS.PeerCert == "" })
	s.RecoversPatroni = s.NewCluster && len(c.Patronis()) > 0
	s.NeedsPassword = (!s.NewCluster || s.RecoversPatroni) && c.Auth != nil && !c.Auth.ByCertificate

	if err := s.checkCluster(); err != nil {
		return nil, err
	}
	for i, m := range s.members {
		err := s.checkMember(m)
		if err == nil && s.Joins {
			s.members[i].join, err = findJoinEdits(c, m)
		}
		if err != nil {
			return nil, fmt.Errorf("on %s, %w", m.Hostname, err)
		}
	}
	if err := s.chooseTools(); err != nil {
		return nil, err
	}
	s.findWarnings()
	return s, nil
}

func newMember(m layout.Member) member {
	return member{Member: m, sshHost: cmp.Or(m.SSHHost, m.Hostname)}
}

func (s *site) anyMember(is func(member) bool) bool { return slices.ContainsFunc(s.members, is) }

// supervisor returns what runs etcd's process. That is Docker even if a unit starts the container.
func (s setup) supervisor() string {
	switch {
	case s.InPod:
		return "kubelet"
	case s.InDocker:
		return "docker"
	}
	return "systemd"
}

// version is a version of etcd 3. A part that is not known is -1.
type version struct{ minor, patch int }

func (s *site) version() version {
	v := version{minor: -1, patch: -1}
	_, _ = fmt.Sscanf(s.cluster.EtcdVersion, "3.%d.%d", &v.minor, &v.patch) // it may be empty, or lack the patch
	return v
}

// isPatchBefore reports whether v is known to be an earlier release of the same minor version.
func (v version) isPatchBefore(minor, patch int) bool {
	return v.minor == minor && 0 <= v.patch && v.patch < patch
}

// series returns the part of the version that etcd's tools must share with the server, such as 3.6.
func (v version) series() string {
	if v.minor < 0 {
		return "3"
	}
	return fmt.Sprint("3.", v.minor)
}
