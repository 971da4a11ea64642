package jobmanifest

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Manifests are a CronJob and its supporting objects.
type Manifests struct {
	CronJob Object
	Others  []Object
}

// Namespace returns the CronJob's namespace.
func (m Manifests) Namespace() string { return cmp.Or(m.CronJob.Namespace, "default") }

// Schedule returns the CronJob's schedule.
func (m Manifests) Schedule() Value { return m.CronJob.Top.At("spec", "schedule") }

// Pod returns the spec of the CronJob's Pods.
func (m Manifests) Pod() Value {
	return m.CronJob.Top.At("spec", "jobTemplate", "spec", "template", "spec")
}

// Find returns an object in the CronJob's namespace.
func (m Manifests) Find(kind, name string) (Object, bool) {
	for _, o := range m.Others {
		if o.Kind == kind && o.Name == name && cmp.Or(o.Namespace, m.Namespace()) == m.Namespace() {
			return o, true
		}
	}
	return Object{}, false
}

// Volume returns a volume of the Pod.
func (m Manifests) Volume(name string) (_ Value, ok bool) {
	for _, v := range m.Pod().At("volumes").Items() {
		if v.At("name").Text() == name {
			return v, true
		}
	}
	return Value{}, false
}

// Reference names an object without which the Pod cannot start.
type Reference struct {
	Kind string
	Name Value
}

// References returns the ConfigMaps, the Secrets and the ServiceAccount that the Pod needs.
func (m Manifests) References() (all []Reference) {
	add := func(kind string, source Value, key string) {
		if source.At(key).Text() != "" && !source.At("optional").IsTrue() {
			all = append(all, Reference{kind, source.At(key)})
		}
	}
	add(ServiceAccount, m.Pod(), "serviceAccountName")
	for _, v := range m.Pod().At("volumes").Items() {
		add(Secret, v.At("secret"), "secretName")
		for _, source := range append(v.At("projected", "sources").Items(), v) {
			add(ConfigMap, source.At("configMap"), "name")
			add(Secret, source.At("secret"), "name")
		}
	}
	for _, c := range m.Containers() {
		for _, variable := range c.Spec.At("env").Items() {
			add(ConfigMap, variable.At("valueFrom", "configMapKeyRef"), "name")
			add(Secret, variable.At("valueFrom", "secretKeyRef"), "name")
		}
		for _, source := range c.Spec.At("envFrom").Items() {
			add(ConfigMap, source.At("configMapRef"), "name")
			add(Secret, source.At("secretRef"), "name")
		}
	}
	return slices.DeleteFunc(all, func(r Reference) bool { // these exist in every namespace
		return (r.Kind == ServiceAccount && r.Name.Text() == "default") || r.Name.Text() == "kube-root-ca.crt"
	})
}

// Container is a container of the Pod.
type Container struct {
	Name, Image string
	Spec        Value
	Words       []Value // its command, followed by its args
	Env         []string
	Script      *Script // nil: the manifests have no shell script that its command runs
}

// Script is a shell script in a container's command or in a ConfigMap.
type Script struct {
	Source Value
	Path   string // the path in the container; "" for an inline script after -c
	Word   int    // the index of the script or of its path in Words; if it is not 0, the first word is a shell
}

// Containers returns the init containers, and then the others.
func (m Manifests) Containers() (all []Container) {
	for _, v := range slices.Concat(m.Pod().At("initContainers").Items(), m.Pod().At("containers").Items()) {
		c := Container{Name: v.At("name").Text(), Image: v.At("image").Text(), Spec: v}
		c.Words = slices.Concat(v.At("command").Items(), v.At("args").Items())
		for _, variable := range v.At("env").Items() {
			if value := variable.At("value").Text(); value != "" {
				c.Env = append(c.Env, variable.At("name").Text()+"="+value)
			}
		}
		c.Script = m.scriptOf(c)
		all = append(all, c)
	}
	return all
}

// Command returns the container's shell-quoted command line and its FILE:LINE. If there is no command, it returns the image
// instead.
func (c Container) Command() (text, place string) {
	if len(c.Words) == 0 {
		return c.Image, c.Spec.At("image").Place()
	}
	var quoted []string
	for _, word := range c.Words {
		quoted = append(quoted, words.Quote(word.Text()))
	}
	return strings.Join(quoted, " "), c.Words[0].Place()
}

func isShell(program string) bool {
	return slices.Contains([]string{"sh", "bash", "ash", "dash"}, path.Base(program))
}

func (m Manifests) scriptOf(c Container) *Script {
	if len(c.Words) == 0 {
		return nil
	}
	if program := c.Words[0].Text(); !isShell(program) {
		script := m.mounted(c, 0)
		if script == nil || !slices.ContainsFunc(strings.Fields(words.FirstLine(script.Source.Text())), isShell) {
			return nil
		}
		return script
	}
	inline := false
	for i := 1; i < len(c.Words); i++ {
		switch word := c.Words[i].Text(); {
		case strings.HasPrefix(word, "--"):
		case strings.HasPrefix(word, "-"):
			inline = inline || strings.Contains(word, "c")
			i += strings.Count(word, "o") // as in -o pipefail
		case inline:
			return &Script{Source: c.Words[i], Word: i}
		default:
			return m.mounted(c, i)
		}
	}
	return nil
}

// mounted returns the ConfigMap entry that is mounted at the path c.Words[word], or nil.
func (m Manifests) mounted(c Container, word int) *Script {
	file := c.Words[word].Text()
	for _, mount := range c.Spec.At("volumeMounts").Items() {
		below, isBelow := strings.CutPrefix(file+"/", path.Clean(mount.At("mountPath").Text())+"/")
		volume, exists := m.Volume(mount.At("name").Text())
		if !isBelow || !exists {
			continue
		}
		key := path.Join(mount.At("subPath").Text(), below)
		for _, item := range volume.At("configMap", "items").Items() {
			if item.At("path").Text() == key {
				key = item.At("key").Text()
				break
			}
		}
		if o, ok := m.Find(ConfigMap, volume.At("configMap", "name").Text()); ok && o.Top.At("data", key).Text() != "" {
			return &Script{Source: o.Top.At("data", key), Path: file, Word: word}
		}
	}
	return nil
}
