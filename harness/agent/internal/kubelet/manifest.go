package kubelet

import (
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// pod describes how to run etcd.
type pod struct {
	argv []string
	env  []string // NAME=VALUE
	dir  string   // its working directory
	// identity is the manifest without comments, white space and the order of keys. Any other change restarts etcd.
	identity string
	mounts   []mount
}

// mount is a directory of the host that the container sees.
type mount struct {
	inside, onHost string
	mustExist      bool // hostPath's type Directory
}

// manifest is the part of a Pod that decides how a process is run. It is not k8s.io/api's Pod, because every program that
// runs on hosts would have to link that package.
type manifest struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Metadata   struct {
		Name string `json:"name"`
	} `json:"metadata"`
	Spec struct {
		Containers []container `json:"containers"`
		Volumes    []volume    `json:"volumes"`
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
	} `json:"volumeMounts"`
}

// errNoEtcd says that a Pod is another component's.
var errNoEtcd = errors.New("none of its containers has etcd as its command")

// parseManifest reads a static-pod manifest, and returns the first container whose command is etcd. It refuses the common
// mistakes that the API server's validation would. It ignores probes, resources, security contexts and the image's content.
func parseManifest(text []byte) (pod, error) {
	var m manifest
	if err := yaml.Unmarshal(text, &m); err != nil {
		return pod{}, fmt.Errorf("it is not YAML of a Pod: %w", err)
	}
	canonical, err := yaml.YAMLToJSON(text)
	if err != nil {
		return pod{}, err
	}
	if err := m.validate(); err != nil {
		return pod{}, err
	}
	at := slices.IndexFunc(m.Spec.Containers, func(c container) bool { return len(c.Command) > 0 && path.Base(c.Command[0]) == "etcd" })
	if at < 0 {
		return pod{}, errNoEtcd
	}
	c := m.Spec.Containers[at]
	p := pod{argv: slices.Concat(c.Command, c.Args), dir: path.Join("/", c.WorkingDir), identity: string(canonical)}
	if p.mounts, err = m.mounts(c); err != nil {
		return pod{}, err
	}
	for _, e := range c.Env {
		if len(e.ValueFrom) > 0 && string(e.ValueFrom) != "null" {
			return pod{}, fmt.Errorf("its variable %s takes its value from elsewhere (valueFrom), which only a kubelet can", e.Name)
		}
		p.env = append(p.env, e.Name+"="+e.Value)
	}
	return p, nil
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
func (m manifest) mounts(c container) (mounts []mount, err error) {
	for _, v := range c.VolumeMounts {
		at := slices.IndexFunc(m.Spec.Volumes, func(of volume) bool { return of.Name == v.Name })
		if at < 0 {
			return nil, fmt.Errorf("its container mounts the volume %q, and spec.volumes has none of that name", v.Name)
		}
		if from := m.Spec.Volumes[at].HostPath; from != nil {
			mounts = append(mounts, mount{inside: path.Clean(v.MountPath), onHost: path.Join(from.Path, v.SubPath), mustExist: from.Type == "Directory"})
		}
	}
	return mounts, nil
}

// containerRoot is where a container's own file system lies on the host. It is new each time
// that the container is started.
const containerRoot = "/run/etcd-container"

// onHost is where a path of the container lies on the host.
func (p pod) onHost(inside string) (onHost string, mounted bool) {
	inside = path.Join("/", inside)
	best := mount{inside: "", onHost: containerRoot}
	for _, m := range p.mounts {
		if (inside == m.inside || strings.HasPrefix(inside, strings.TrimSuffix(m.inside, "/")+"/")) && len(m.inside) > len(best.inside) {
			best, mounted = m, true
		}
	}
	return path.Join(best.onHost, strings.TrimPrefix(inside, best.inside)), mounted
}

// translated returns an argument or a variable of etcd with its path translated to the host's.
func (p pod) translated(word string) string {
	name, value, ok := strings.Cut(word, "=")
	switch {
	case strings.HasPrefix(word, "/"):
		onHost, _ := p.onHost(word)
		return onHost
	case ok && strings.HasPrefix(value, "/"):
		onHost, _ := p.onHost(value)
		return name + "=" + onHost
	}
	return word
}

// flag is the value that etcd is given for one of its flags, by the command line or else by the
// environment; "" if it is given none.
func (p pod) flag(name string) string {
	for i, word := range p.argv[1:] {
		flag, value, given := strings.Cut(strings.TrimLeft(word, "-"), "=")
		switch {
		case !strings.HasPrefix(word, "-") || flag != name:
		case given:
			return value
		case i+2 < len(p.argv) && !strings.HasPrefix(p.argv[i+2], "-"):
			return p.argv[i+2]
		default:
			return "true"
		}
	}
	variable := "ETCD_" + strings.ReplaceAll(strings.ToUpper(name), "-", "_") + "="
	for _, e := range p.env {
		if value, ok := strings.CutPrefix(e, variable); ok {
			return value
		}
	}
	return ""
}

// dataDir is etcd's data directory, as the container names it.
func (p pod) dataDir() string {
	dir := p.flag("data-dir")
	if dir == "" {
		dir = p.flag("name") + ".etcd"
		if dir == ".etcd" {
			dir = "default.etcd"
		}
	}
	if !path.IsAbs(dir) {
		dir = path.Join(p.dir, dir)
	}
	return dir
}

// logDir is where its write-ahead log lies on the host. It is not mounted if it is the container's own.
func (p pod) logDir() (dir string, mounted bool) {
	if dir := p.flag("wal-dir"); dir != "" {
		return p.onHost(dir)
	}
	return p.onHost(path.Join(p.dataDir(), "member", "wal"))
}

// unmounted names a directory of etcd's data that has no volume; "" if all have one.
func (p pod) unmounted() string {
	if _, mounted := p.onHost(p.dataDir()); !mounted {
		return "the data directory " + p.dataDir()
	}
	if dir := p.flag("wal-dir"); dir != "" {
		if _, mounted := p.onHost(dir); !mounted {
			return "the directory of the write-ahead log, " + dir
		}
	}
	return ""
}

// command is etcd's command line and environment, with the paths in them as the host has them.
func (p pod) command() (args, env []string) {
	args = p.argv[:1:1]
	for _, word := range p.argv[1:] {
		args = append(args, p.translated(word))
	}
	for _, variable := range p.env {
		env = append(env, p.translated(variable))
	}
	return args, env
}
