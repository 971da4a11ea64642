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

	Joins          bool   // the script adds a member to a running cluster, instead of starting a new cluster
	Rebuilds       bool   // the script restores a survivor's database, instead of a snapshot
	Tool           string // the etcd tool that the script calls: etcdctl or etcdutl
	SearchesImages bool   // a Kubernetes node lacks Tool, so the script takes it from etcd's image
	HasPeers       bool
	HasWALDir      bool
	HasMountPoints bool
	HasDependents  bool
	KnowsOwner     bool // etcd's user is known; otherwise new data gets the owner of the data directory
	NeedsSudo      bool
	NeedsPath      bool // sudo's PATH may lack crictl or docker
	NeedsPassword  bool
	HasBackupJob   bool
	MayBePacked    bool // a backup may be compressed
	InBucket       bool
	BucketEndpoint string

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
	s := &site{file: file, cluster: c, Joins: file == replaceFile, HasPeers: len(c.Members) > 1, NeedsSudo: c.SSHUser != "root"}
	for _, m := range c.Members {
		s.members = append(s.members, member{Member: m, sshHost: cmp.Or(m.SSHHost, m.Hostname)})
	}
	s.Rebuilds = file == rebuildFile
	s.setup = s.members[0].setup()
	s.HasWALDir = s.anyMember(func(m member) bool { return m.walDir() != "" })
	s.HasMountPoints = s.anyMember(func(m member) bool { return len(m.mountPoints()) > 0 })
	s.HasDependents = s.anyMember(func(m member) bool { return len(m.dependents()) > 0 })
	s.KnowsOwner = !s.anyMember(func(m member) bool { return !m.knowsOwner() })
	s.NeedsPath = (s.InPod || s.InDocker) && s.anyMember(member.hasShortPath)
	s.NeedsPassword = s.Joins && c.Auth != nil && !c.Auth.ByCertificate
	s.readBackups()

	if err := s.checkCluster(); err != nil {
		return nil, err
	}
	for i, m := range s.members {
		err := s.checkMember(m)
		if err == nil && s.Joins {
			s.members[i].join, err = findJoinEdit(c, m)
		}
		if err != nil {
			return nil, fmt.Errorf("on %s, %w", m.Hostname, err)
		}
	}
	if err := s.chooseTool(); err != nil {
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

// chooseTool sets Tool, preferring a program that all nodes have. In etcd 3.5, etcdctl can still do the work of etcdutl.
func (s *site) chooseTool() error {
	candidates := []string{"etcdutl"}
	switch {
	case s.Joins:
		candidates = []string{"etcdctl"}
	case s.version().minor == 5:
		candidates = append(candidates, "etcdctl")
	}

	var lacking member
	for _, tool := range candidates {
		s.Tool = tool
		at := slices.IndexFunc(s.members, func(m member) bool { return m.toolPath(tool) == "" })
		if s.InDocker || at < 0 {
			return nil
		}
		lacking = s.members[at]
	}
	if s.InPod {
		s.SearchesImages = true
		return nil
	}
	return fmt.Errorf("%s has no %s: install it from etcd's release, and add its path to system.tools in cluster.yaml", lacking.Hostname, candidates[0])
}

// version is a version of etcd 3. A part that is not known is -1.
type version struct{ minor, patch int }

func (s *site) version() version {
	v := version{minor: -1, patch: -1}
	_, _ = fmt.Sscanf(s.cluster.EtcdVersion, "3.%d.%d", &v.minor, &v.patch) // it may be empty, or lack the patch
	return v
}

// series returns the part of the version that etcd's tools must share with the server, such as 3.6.
func (v version) series() string {
	if v.minor < 0 {
		return "3"
	}
	return fmt.Sprint("3.", v.minor)
}
