package calls

import (
	"io/fs"
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/dockerconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// UseDocker enables Docker on the hosts if any call creates a container, and adds the containers' images.
func (f Found) UseDocker(c *layout.Cluster) {
	for _, image := range f.Images {
		c.UseDocker(image)
	}
}

// UseDockerForJob gives the hosts Docker if the backup job creates a container.
func UseDockerForJob(c *layout.Cluster) {
	for _, host := range c.Hosts() {
		if host.Job != nil {
			OfJob(host, c).UseDocker(c)
		}
	}
}

// docker records the images of a call of Docker or Compose on a host.
func (r *reader) docker(argv []string) {
	call, _ := shellscan.ReadEngineCall(argv)
	r.checkProject(call)
	if !slices.Contains([]string{"run", "create", "pull", "up"}, call.Verb) {
		return
	}
	r.found.Images = append(r.found.Images, r.imageOf(call))
	for _, service := range r.services(call) {
		if !service.Idle {
			r.found.Images = append(r.found.Images, service.Image)
		}
	}
}

// imageOf returns the image that a call specifies. If the call refers to a member's container or Compose service, it returns
// that member's image.
func (r *reader) imageOf(call shellscan.EngineCall) string {
	if len(call.Operands) == 0 || call.Operands[0] == "" {
		return shellscan.Unknown
	}
	name := call.Operands[0]
	if !call.Compose {
		return name
	}
	for _, m := range r.cluster.Members {
		if c := m.Container; c != nil && (c.Name == name || (c.Compose != nil && c.Compose.Service == name)) {
			return m.Image
		}
	}
	return shellscan.Unknown
}

// services returns the services of a call of Compose, or nil if its files cannot be read.
func (r *reader) services(call shellscan.EngineCall) []dockerconfig.Container {
	if !call.Compose {
		return nil
	}
	exists := func(at string) bool {
		name, _ := r.find(at)
		return name != ""
	}
	read := func(at string) (string, error) {
		if name, content := r.find(at); name != "" {
			return string(content), nil
		}
		return "", fs.ErrNotExist
	}
	services, _ := dockerconfig.Caller{Dir: path.Clean(r.shell.Latest("PWD")), Exists: exists, ReadFile: read}.Services(call)
	return services
}
