package calls

import (
	"io/fs"
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/dockerconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// Image is the image of a container that a call creates on a host.
type Image struct {
	Name string // may contain shellscan.Unknown
	By   Call
}

// UseDocker enables Docker on the hosts if any call creates a container, and adds the containers' images.
func (f Found) UseDocker(c *layout.Cluster) {
	for _, image := range f.Images {
		c.UseDocker(image.Name)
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

// docker records the images of a call of Docker or Compose on a host, and the programs that it runs in a container.
func (r *reader) docker(argv []string) {
	call, _ := shellscan.ReadEngineCall(argv)
	r.checkProject(call, argv)
	image := r.imageOf(call)
	switch call.Verb {
	case "run", "create", "pull", "up":
		r.addImage(image, argv)
		for _, service := range r.services(call) {
			if !service.Idle {
				r.addImage(service.Image, argv)
			}
		}
	}
	w, wraps := shellscan.Unwrap(argv)
	if !wraps {
		return
	}
	r.addInContainer(image, w.Argv)
	for _, inner := range shellscan.Of(w.Argv) {
		if len(inner.Wrappers) > 0 && strings.HasPrefix(inner.Program, "etcd") && !strings.Contains(inner.Text, "ETCDCTL_API=2") {
			r.addInContainer(image, append([]string{inner.Program}, inner.Args...))
		}
	}
}

func (r *reader) addImage(name string, argv []string) {
	r.found.Images = append(r.found.Images, Image{Name: name, By: r.call(argv, append(r.shell.Spans(), r.task...))})
}

func (r *reader) addInContainer(image string, argv []string) {
	c := r.call(argv, append(r.shell.Spans(), r.task...))
	c.Image = image
	c.wrapped = true // inside a container, the name cannot refer to a shell function
	r.found.Calls = append(r.found.Calls, c)
}

// imageOf returns the image that a call specifies. If the call refers to a member's container or Compose service, it returns
// that member's image.
func (r *reader) imageOf(call shellscan.EngineCall) string {
	if len(call.Operands) == 0 || call.Operands[0] == "" {
		return shellscan.Unknown
	}
	name := call.Operands[0]
	if !call.Compose && call.Verb != "exec" {
		return name
	}
	for _, m := range r.cluster.Members {
		if c := m.Container; c != nil && (c.Name == name || (call.Compose && c.Compose != nil && c.Compose.Service == name)) {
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
