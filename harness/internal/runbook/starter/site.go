package starter

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// site describes the user's cluster to a template. Its exported fields select which parts of the script are generated.
type site struct {
	setup

	Restores    bool // the script is restore.sh
	Rebuilds    bool // the script is rebuild.sh
	Joins       bool // the script is replace-member.sh
	NewCluster  bool // the script starts a new cluster from one database
	Restarts    bool // the script stops and starts etcd
	UsesEtcdctl bool // the script sends requests to a running cluster

	Tool           string // the etcd tool that the script requires: etcdctl or etcdutl
	SnapshotTool   string // the tool that reads a database file, or "" if the nodes have none
	SearchesImages bool   // a Kubernetes node lacks Tool, so the script takes it from etcd's image

	NamesPeerURL    bool // the hosts' files have the setting initial-advertise-peer-urls
	LastSettingWins bool // systemd starts etcd without a script, so the last of several values is the effective one
	CreatesLog      bool // a new member creates its log outside the data directory, as a user of the host
	HasTLSFiles     bool
	HasPeerTLS      bool
	HasAuth         bool
	HasPeers        bool
	HasWALDir       bool
	HasMountPoints  bool
	HasDependents   bool
	KnowsOwner      bool // etcd's user is known; otherwise new data gets the owner of the data directory
	NeedsPath       bool // sudo's PATH may lack crictl or docker
	NeedsPassword   bool
	HasBackupJob    bool
	MayBePacked     bool // a backup may be compressed
	InBucket        bool
	BucketEndpoint  string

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

// newSite returns the template data for one script, or an error if the script does not support the cluster.
func newSite(c *layout.Cluster, file string) (*site, error) {
	s := &site{file: file, cluster: c, HasPeers: len(c.Members) > 1, HasAuth: c.Auth != nil}
	for _, m := range c.Members {
		s.members = append(s.members, member{Member: m, sshHost: cmp.Or(m.SSHHost, m.Hostname)})
	}
	s.Restores = file == restoreFile
	s.Rebuilds = file == rebuildFile
	s.Joins = file == replaceFile
	s.NewCluster = s.Restores || s.Rebuilds
	s.Restarts = s.NewCluster || s.Joins
	s.UsesEtcdctl = !s.NewCluster

	s.setup = s.members[0].setup()
	s.HasWALDir = s.anyMember(func(m member) bool { return m.walDir() != "" })
	s.HasMountPoints = s.anyMember(func(m member) bool { return len(m.mountPoints()) > 0 })
	s.HasDependents = s.anyMember(func(m member) bool { return len(m.dependents()) > 0 })
	s.KnowsOwner = !s.anyMember(func(m member) bool { return !m.knowsOwner() })
	s.NeedsPath = (s.InPod || s.InDocker) && s.anyMember(member.hasShortPath)
	s.NamesPeerURL = !s.anyMember(func(m member) bool { return !m.namesPeerURL() })
	s.LastSettingWins = s.HasUnit && !s.InDocker && !s.anyMember(member.hasStartScript)
	s.CreatesLog = s.Joins && s.HasWALDir && s.KnowsOwner && !s.InDocker
	s.HasTLSFiles = s.anyMember(func(m member) bool { return len(m.tlsFiles(c.Auth)) > 0 })
	s.HasPeerTLS = !s.anyMember(func(m member) bool { return m.TLS.PeerCert == "" })
	s.NeedsPassword = s.UsesEtcdctl && s.HasAuth && !c.Auth.ByCertificate
	s.readBackups()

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

func (s *site) anyMember(is func(member) bool) bool { return slices.ContainsFunc(s.members, is) }

func (s *site) readBackups() {
	c := s.cluster
	s.HasBackupJob = c.Job != nil
	s.MayBePacked = s.HasBackupJob || slices.Contains([]string{".gz", ".tgz", ".tar"}, path.Ext(c.Backup))
	s.InBucket = slices.ContainsFunc(c.BackupLocations(), func(place string) bool { return strings.HasPrefix(place, "s3://") })
	if c.S3 != nil && len(c.S3.Endpoints) > 0 {
		s.BucketEndpoint = c.S3.Endpoints[0]
	}
}

// File returns the name of the script's template.
func (s *site) File() string { return s.file }

// TemplateVersion returns the version of the script's template.
func (*site) TemplateVersion() int { return templateVersion }

// FirstHost returns a host name for examples.
func (s *site) FirstHost() string { return s.members[0].Hostname }

// HostWidth returns the width of the first column in the table of hosts.
func (s *site) HostWidth() int {
	width := len("snapshot")
	for _, m := range s.members {
		width = max(width, len(m.Hostname))
	}
	return width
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
