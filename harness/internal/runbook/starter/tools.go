package starter

import (
	"cmp"
	"fmt"
	"slices"
)

const (
	etcdctl = "etcdctl"
	etcdutl = "etcdutl"
)

// chooseTools sets Tool and SnapshotTool, preferring programs that all nodes have.
func (s *site) chooseTools() error {
	candidates := s.version().snapshotTools()
	if at := slices.IndexFunc(candidates, func(tool string) bool { return s.hostWithout(tool) == "" }); at >= 0 {
		s.SnapshotTool = candidates[at]
	}

	s.Tool = etcdctl
	if s.NewCluster || (s.Installs && s.SnapshotTool == "") { // the backup job verifies its snapshots
		s.Tool = cmp.Or(s.SnapshotTool, candidates[0])
	}
	if host := s.hostWithout(etcdctl); host != "" && s.RecoversPatroni && !s.InPod {
		return errMissingTool(host, etcdctl)
	}
	host := s.hostWithout(s.Tool)
	if host == "" {
		return nil
	}
	if !s.InPod {
		return errMissingTool(host, s.Tool)
	}

	s.SearchesImages = true
	s.SnapshotTool = candidates[len(candidates)-1] // Kubernetes' images of etcd 3.5 may lack etcdutl
	if s.NewCluster {
		s.Tool = s.SnapshotTool
	}
	return nil
}

func errMissingTool(host, tool string) error {
	return fmt.Errorf("%s has no %s: install it from etcd's release, and add its path to system.tools in cluster.yaml", host, tool)
}

// snapshotTools returns the programs that can read and restore a snapshot, the preferred one first.
func (v version) snapshotTools() []string {
	switch v.minor {
	case 4:
		return []string{etcdctl}
	case 5:
		return []string{etcdutl, etcdctl}
	}
	return []string{etcdutl}
}

// hostWithout returns the name of a host that lacks a tool, or "". In Docker, the tools are in etcd's image.
func (s *site) hostWithout(tool string) string {
	at := slices.IndexFunc(s.members, func(m member) bool { return m.toolPath(tool) == "" })
	if s.InDocker || at < 0 {
		return ""
	}
	return s.members[at].Hostname
}
