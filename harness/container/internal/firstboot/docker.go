package firstboot

import (
	"bytes"
	"crypto/sha256"
	_ "embed" // for the scripts
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

//go:embed docker.sh
var dockerScript string

//go:embed runc.sh
var runcScript string

//go:embed docker-command.bash
var dockerCommand []byte

// cpuLimitsPath tells docker-command.bash that a Compose file of the host may have a CPU limit.
const cpuLimitsPath = "/usr/lib/firedrill-cpu-limits"

// AddDocker adds the setup of a machine's Docker, if it has one.
func AddDocker(s *realhost.Setup, of *layout.Cluster, m layout.Member) {
	if of.Dockerd == nil || m.Host == realhost.Workstation {
		return
	}
	for _, name := range []string{"/usr/bin/docker", "/usr/bin/docker-compose"} {
		s.Files = append(s.Files, layout.File{Path: name, Mode: 0o755, Content: dockerCommand})
	}
	s.Files = append(s.Files, layout.File{Path: realhost.ContainerShim, Mode: 0o755, Content: []byte("#!" + realhost.Program + " agent etcd\n")})
	if m.Container != nil && m.Container.Unpublished != 0 {
		names := strings.Join(m.Aliases, " ")
		if m.Container.Compose != nil {
			names += " " + m.Container.Compose.Service
		}
		s.Files = append(s.Files, layout.File{Path: realhost.ContainerNamesPath, Mode: 0o644, Content: []byte(names)})
	}
	s.Files = append(s.Files, layout.File{Path: realhost.BuildSumsPath, Mode: 0o644, Content: buildSums(m)})
	if slices.ContainsFunc(m.Files, func(f layout.File) bool { return bytes.Contains(f.Content, []byte("cpus")) }) {
		s.Files = append(s.Files, layout.File{Path: cpuLimitsPath, Mode: 0o644})
	}
	variables := fmt.Sprintf("name_server=%s has_pods=%t\n", realhost.ContainerNameServer, m.HasKubelet())
	s.Script += variables + dockerScript + runcScript
}

// buildSums returns the content of realhost.BuildSumsPath. It leaves out large files, and Compose's own.
func buildSums(m layout.Member) (sums []byte) {
	for _, f := range m.Files {
		isInContext := slices.ContainsFunc(m.BuildContexts, func(dir string) bool { return strings.HasPrefix(f.Path, dir+"/") })
		if isInContext && f.RestIn == "" && !slices.Contains(m.Sources, f.From) {
			sums = fmt.Appendf(sums, "%x  %s\n", sha256.Sum256(f.Content), f.Path)
		}
	}
	return sums
}

// InVolume reports whether a path is inside a named Docker volume. Setup does not create such a path, because dockerd would
// treat the directory as an existing volume without labels.
func InVolume(name string) bool { return strings.HasPrefix(name, layout.DockerVolumes+"/") }
