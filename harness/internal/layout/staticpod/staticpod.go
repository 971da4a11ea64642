package staticpod

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/url"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdstart"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Pod is a static Pod. The fields from Container on describe its etcd.
type Pod struct {
	Name, Namespace string
	Labels          map[string]string
	Images          map[string]string // by the names of its containers
	// Identity is the manifest in a canonical form that ignores comments, white space and key order. The Pod restarts when
	// Identity changes.
	Identity string
	// RestartPolicy is "" if the manifest has none.
	RestartPolicy string
	// HasLivenessProbe says whether a kubelet would restart an etcd that hangs.
	HasLivenessProbe bool

	Container string
	Argv      []string // its command and its args, with $(NAME) expanded; after `sh -c`, those that the script gives etcd
	Env       []string // NAME=VALUE
	Dir       string   // its working directory
	Mounts    []Mount
	Probes    []url.URL // the HTTP liveness and startup probes; an empty host means the Pod's address
	Flaws     []string  // why the Pod would fail under a real kubelet, such as "lacks hostNetwork: true, …"
}

// Mount is a directory of the host that the container sees.
type Mount struct {
	Inside, OnHost string
	HostPath, Type string // the path and type of its hostPath volume
	ReadOnly       bool
}

// manifest is the part of a Pod that decides how a process is run. It is not k8s.io/api's Pod, because every program that
// runs on hosts would have to link that package.
type manifest struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Metadata   struct {
		Name      string            `json:"name"`
		Namespace string            `json:"namespace"`
		Labels    map[string]string `json:"labels"`
	} `json:"metadata"`
	Spec struct {
		Containers    []container `json:"containers"`
		Volumes       []volume    `json:"volumes"`
		HostNetwork   bool        `json:"hostNetwork"`
		RestartPolicy string      `json:"restartPolicy"`
	} `json:"spec"`
}

type volume struct {
	Name     string `json:"name"`
	HostPath *struct {
		Path string `json:"path"`
		Type string `json:"type"`
	} `json:"hostPath"`
}

type container struct {
	Name       string   `json:"name"`
	Image      string   `json:"image"`
	Command    []string `json:"command"`
	Args       []string `json:"args"`
	WorkingDir string   `json:"workingDir"`
	Env        []struct {
		Name      string          `json:"name"`
		Value     string          `json:"value"`
		ValueFrom json.RawMessage `json:"valueFrom"`
	} `json:"env"`
	VolumeMounts []struct {
		Name      string `json:"name"`
		MountPath string `json:"mountPath"`
		SubPath   string `json:"subPath"`
		ReadOnly  bool   `json:"readOnly"`
	} `json:"volumeMounts"`
	Ports                       []struct{ Name, ContainerPort, HostPort any }
	LivenessProbe, StartupProbe probe
}

// probe has the handlers of a probe, of which one is set.
type probe struct{ HTTPGet, Exec, TCPSocket, GRPC map[string]any }

func (p probe) isSet() bool {
	return p.HTTPGet != nil || p.Exec != nil || p.TCPSocket != nil || p.GRPC != nil
}

// ErrNoEtcd means that a Pod runs something other than etcd. Parse returns the Pod along with this error.
var ErrNoEtcd = errors.New("none of its containers has etcd as its command")

// Parse reads a static Pod manifest, and describes the first container that starts etcd. It rejects the common mistakes that a
// kubelet rejects (pkg/kubelet/config/common.go). It ignores resources, security contexts and the image's content.
func Parse(text []byte) (Pod, error) { return ParseOnHost(text, nil) }

// ParseOnHost is like Parse, and also follows a script that reads files from its hostPath volumes.
func ParseOnHost(text []byte, readFile ReadFile) (Pod, error) {
	var m manifest
	canonical, err := yaml.YAMLToJSON(text) // unlike yaml.Unmarshal, this does not coerce numbers to strings
	if err == nil {
		err = json.Unmarshal(canonical, &m)
	}
	if err != nil {
		return Pod{}, fmt.Errorf("it is not a valid Pod manifest: %w", err)
	}
	if err := m.validate(); err != nil {
		return Pod{}, err
	}
	p := Pod{Name: m.Metadata.Name, Namespace: cmp.Or(m.Metadata.Namespace, "default"), Labels: m.Metadata.Labels, Images: map[string]string{}, Identity: string(canonical)}
	p.RestartPolicy = m.Spec.RestartPolicy
	for _, c := range m.Spec.Containers {
		p.Images[c.Name] = c.Image
	}
	at := slices.IndexFunc(m.Spec.Containers, func(c container) bool {
		return etcdstart.Likely(slices.Concat(c.Command, c.Args))
	})
	if at < 0 {
		return p, ErrNoEtcd
	}
	c := m.Spec.Containers[at]
	p.Container = c.Name
	p.Dir = path.Join("/", c.WorkingDir)
	if p.Mounts, err = m.mounts(c); err != nil {
		return Pod{}, err
	}
	variables := map[string]string{}
	for _, e := range c.Env {
		if len(e.ValueFrom) > 0 && string(e.ValueFrom) != "null" {
			return Pod{}, fmt.Errorf("its variable %s uses valueFrom, which requires a real kubelet", e.Name)
		}
		variables[e.Name] = expand(e.Value, variables)
		p.Env = append(p.Env, e.Name+"="+variables[e.Name])
	}
	for _, word := range slices.Concat(c.Command, c.Args) {
		p.Argv = append(p.Argv, expand(word, variables))
	}
	if err := p.follow(readFile); err != nil {
		return p, fmt.Errorf("%w, and firedrill cannot analyze the script of %s: %w", ErrNoEtcd, c.Name, err)
	}
	p.HasLivenessProbe = c.LivenessProbe.isSet()
	probes, flaws := m.probesAndFlaws(c)
	p.Probes = probes
	p.Flaws = append(p.Flaws, flaws...)
	return p, nil
}

// probesAndFlaws returns a container's HTTP liveness and startup probes, and why it would fail under a real kubelet.
func (m manifest) probesAndFlaws(c container) (probes []url.URL, flaws []string) {
	named := map[string]any{}
	reached := m.Spec.HostNetwork
	for _, port := range c.Ports {
		named[fmt.Sprint(port.Name)] = port.ContainerPort
		reached = reached || port.HostPort != nil
	}
	for _, get := range []map[string]any{c.LivenessProbe.HTTPGet, c.StartupProbe.HTTPGet} {
		if port := fmt.Sprint(get["port"]); get != nil {
			address := net.JoinHostPort(fmt.Sprint(cmp.Or(get["host"], "")), fmt.Sprint(cmp.Or[any](named[port], port)))
			probes = append(probes, url.URL{Scheme: strings.ToLower(fmt.Sprint(cmp.Or(get["scheme"], "http"))), Host: address})
		}
	}
	if !reached {
		flaws = append(flaws, "lacks hostNetwork: true, so under a kubelet etcd is unreachable at the host's address")
	}
	if m.Spec.RestartPolicy == "Never" {
		flaws = append(flaws, "has restartPolicy: Never, so a kubelet does not restart etcd when it exits")
	}
	return probes, flaws
}

var reference = lazyregexp.New(`\$\$|\$\([^)]*\)`)

// expand replaces $(NAME) by a known variable, and $$ by $ (Container.Command in k8s.io/api/core/v1).
func expand(word string, variables map[string]string) string {
	return reference.ReplaceAllStringFunc(word, func(found string) string {
		if found == "$$" {
			return "$"
		}
		if value, known := variables[found[2:len(found)-1]]; known {
			return value
		}
		return found
	})
}

func (m manifest) validate() error {
	switch {
	case m.Kind != "Pod":
		return fmt.Errorf("its kind is %q, not Pod", m.Kind)
	case m.APIVersion != "v1":
		return fmt.Errorf("its apiVersion is %q, not v1", m.APIVersion)
	case m.Metadata.Name == "":
		return errors.New("it has no metadata.name, which a Pod must have")
	case len(m.Spec.Containers) == 0:
		return errors.New("it has no spec.containers, which a Pod must have")
	}
	for i, c := range m.Spec.Containers {
		if c.Name == "" || c.Image == "" {
			return fmt.Errorf("spec.containers[%d] must have a name and an image", i)
		}
	}
	return nil
}

// mounts resolves a container's mounts. A volume without a hostPath counts as the container's own file system.
func (m manifest) mounts(c container) (mounts []Mount, err error) {
	for _, v := range c.VolumeMounts {
		at := slices.IndexFunc(m.Spec.Volumes, func(of volume) bool { return of.Name == v.Name })
		if at < 0 {
			return nil, fmt.Errorf("its container mounts the volume %q, which is not defined in spec.volumes", v.Name)
		}
		if from := m.Spec.Volumes[at].HostPath; from != nil {
			mounts = append(mounts, Mount{Inside: path.Clean(v.MountPath), OnHost: path.Join(from.Path, v.SubPath), HostPath: from.Path, Type: from.Type, ReadOnly: v.ReadOnly})
		}
	}
	return mounts, nil
}

// ContainerRoot is the host directory that holds a container's own file system. It is recreated each time the container starts.
const ContainerRoot = "/run/etcd-container"

// OnHost translates a container path into a host path. It also returns the mount that contains the path, or nil if there is
// none.
func (p Pod) OnHost(inside string) (onHost string, by *Mount) {
	inside = path.Join("/", inside)
	best := Mount{Inside: "", OnHost: ContainerRoot}
	for _, m := range p.Mounts {
		if (inside == m.Inside || strings.HasPrefix(inside, strings.TrimSuffix(m.Inside, "/")+"/")) && len(m.Inside) > len(best.Inside) {
			best = m
			by = &m
		}
	}
	return path.Join(best.OnHost, strings.TrimPrefix(inside, best.Inside)), by
}

// MountedFrom returns the host's path for a path in any container of a manifest. The path stays as it is if it is outside the
// volumes, or if the text is not a manifest.
func MountedFrom(text []byte, inside string) string {
	var m manifest
	_ = yaml.Unmarshal(text, &m) // it then has no containers
	for _, c := range m.Spec.Containers {
		mounts, _ := m.mounts(c) // a Pod with an undefined volume mounts nothing
		if onHost, by := (Pod{Mounts: mounts}).OnHost(inside); by != nil {
			return onHost
		}
	}
	return inside
}

// Translated returns arguments or variables, with the container's paths in them translated to the host's.
func (p Pod) Translated(words []string) []string {
	words = slices.Clone(words)
	for i, word := range words {
		words[i] = Translate(word, func(inside string) string {
			onHost, _ := p.OnHost(inside)
			return onHost
		})
	}
	return words
}

// Translate replaces the absolute path in an argument or a variable: the whole word, or its value after "=".
func Translate(word string, onHost func(inside string) string) string {
	switch name, value, _ := strings.Cut(word, "="); {
	case strings.HasPrefix(word, "/"):
		return onHost(word)
	case strings.HasPrefix(value, "/"):
		return name + "=" + onHost(value)
	}
	return word
}

// Config returns etcd's settings, with the container's paths. readFile reads a file of the host.
func (p Pod) Config(readFile func(string) ([]byte, error)) (*etcdconfig.Config, error) {
	return etcdconfig.Read(etcdconfig.Process{Args: p.Argv, Env: p.Env, Dir: p.Dir, ReadFile: func(inside string) ([]byte, error) {
		onHost, _ := p.OnHost(inside)
		return readFile(onHost)
	}})
}
