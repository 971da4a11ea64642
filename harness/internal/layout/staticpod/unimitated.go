package staticpod

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdstart"
)

// These are the fields of etcd's Pod that the simulated kubelet applies, or that do not matter to a static Pod on the host's
// network. Unimitated reports every other field as ignored.
var (
	knownOfPod = strings.Fields(`containers initContainers volumes hostNetwork restartPolicy
		affinity automountServiceAccountToken dnsPolicy enableServiceLinks imagePullSecrets nodeName nodeSelector
		preemptionPolicy priority priorityClassName schedulerName tolerations`)
	knownOfContainer = strings.Fields(`name image command args workingDir env volumeMounts ports livenessProbe startupProbe
		imagePullPolicy readinessProbe terminationMessagePath terminationMessagePolicy`)
	knownOfVolume = strings.Fields("name hostPath emptyDir")
	knownOfMount  = strings.Fields("name mountPath subPath readOnly")
)

// acting lists the ignored fields and volume types that a recovery could rely on (k8s.io/api/core/v1). Any other ignored field
// either only restricts the Pod, or is misspelled and would be ignored by a real kubelet too.
var acting = strings.Fields(`dnsConfig envFrom hostAliases hostname lifecycle subPathExpr valueFrom volumeDevices
	configMap csi downwardAPI fc flexVolume gitRepo iscsi nfs persistentVolumeClaim projected secret`)

// fields is a decoded YAML mapping in a manifest.
type fields = map[string]any

// Unimitated returns the parts of a manifest that the simulated kubelet ignores. Their host, file and time are left unset. It
// returns nil for a manifest that any kubelet would reject.
func Unimitated(text []byte, readFile ReadFile) []harness.ManifestPart {
	var m manifest
	var whole struct{ Spec fields }
	canonical, err := yaml.YAMLToJSON(text)
	if err != nil || json.Unmarshal(canonical, &m) != nil || json.Unmarshal(canonical, &whole) != nil || m.validate() != nil {
		return nil
	}
	found := ignored{pod: m.Metadata.Name, spec: whole.Spec}
	etcd := slices.IndexFunc(m.Spec.Containers, func(c container) bool { return etcdstart.Likely(slices.Concat(c.Command, c.Args)) })
	if _, err := ParseOnHost(text, readFile); errors.Is(err, ErrNoEtcd) { // also if a script only seems to start etcd
		found.addOtherPod()
	} else {
		found.addEtcdPod(etcd)
	}
	return found.parts
}

// ignored collects the ignored parts of one Pod.
type ignored struct {
	pod   string
	spec  fields
	parts []harness.ManifestPart
}

// addOtherPod adds a Pod without etcd as a whole.
func (i *ignored) addOtherPod() {
	containers := slices.Concat(listOf(i.spec, "initContainers"), listOf(i.spec, "containers"))
	i.parts = append(i.parts, harness.ManifestPart{Name: "the program of the Pod " + i.pod, Content: digest(i.spec), Action: actionOf(containers...)})
}

// addEtcdPod adds the parts of a Pod whose container at this index runs etcd.
func (i *ignored) addEtcdPod(etcd int) {
	for _, c := range listOf(i.spec, "initContainers") {
		i.add(fmt.Sprint("the init container ", c["name"]), harness.ManifestPart{Content: digest(c), Action: digest(c), AtStart: i.writesToHost(c)})
	}
	for at, c := range listOf(i.spec, "containers") {
		if at == etcd {
			i.addEtcdContainer(c)
		} else {
			i.add(fmt.Sprint("the container ", c["name"]), harness.ManifestPart{Content: digest(c), Action: actionOf(c)})
		}
	}
	i.addFields("the field spec.", i.spec, knownOfPod)
	for _, v := range listOf(i.spec, "volumes") {
		i.addFields("the volume of type ", v, knownOfVolume)
	}
}

func (i *ignored) addEtcdContainer(c fields) {
	i.addFields("the field ", c, knownOfContainer)
	if image := fmt.Sprint(c["image"]); strings.Contains(image, ":") { // the tag selects a version, but the host runs its own etcd
		i.addFields("the field ", fields{"image": image}, nil)
	}
	for _, mount := range listOf(c, "volumeMounts") {
		i.addFields("the field volumeMounts.", mount, knownOfMount)
	}
	for _, variable := range listOf(c, "env") {
		i.addFields("the field env.", variable, []string{"name", "value"})
	}
	for _, name := range []string{"livenessProbe", "startupProbe"} { // HTTP probes are not ignored: they are checked against etcd's settings
		if probe, _ := c[name].(fields); probe != nil && probe["httpGet"] == nil {
			i.addFields("the field ", fields{name: probe}, nil)
		}
	}
}

// addFields adds each field that is set, and that is not among the known ones.
func (i *ignored) addFields(prefix string, object fields, known []string) {
	for _, name := range slices.Sorted(maps.Keys(object)) {
		if inner, isObject := object[name].(fields); slices.Contains(known, name) || object[name] == nil || (isObject && len(inner) == 0) {
			continue
		}
		part := harness.ManifestPart{Content: digest(object[name])}
		if slices.Contains(acting, name) {
			part.Action = part.Content
		}
		i.add(prefix+name, part)
	}
}

func (i *ignored) add(name string, part harness.ManifestPart) {
	part.Name = name + " in the Pod " + i.pod
	i.parts = append(i.parts, part)
}

// writesToHost reports whether a container can write to a directory of the host.
func (i *ignored) writesToHost(c fields) bool {
	return slices.ContainsFunc(listOf(c, "volumeMounts"), func(mount fields) bool {
		return mount["readOnly"] != true && slices.ContainsFunc(listOf(i.spec, "volumes"), func(v fields) bool {
			return fmt.Sprint(v["name"]) == fmt.Sprint(mount["name"]) && v["hostPath"] != nil
		})
	})
}

// actionOf returns a digest of the containers' commands. It omits their flags, because recoveries often edit the API server's
// flags. It returns "" if every command begins with a flag, and so cannot run.
func actionOf(containers ...fields) string {
	var commands [][]string
	for _, c := range containers {
		command, _ := c["command"].([]any)
		args, _ := c["args"].([]any)
		if len(command) > 0 && isFlag(command[0]) {
			continue
		}
		words := []string{fmt.Sprint(c["name"])}
		for _, word := range slices.DeleteFunc(slices.Concat(command, args), isFlag) {
			words = append(words, fmt.Sprint(word))
		}
		commands = append(commands, words)
	}
	if commands == nil {
		return ""
	}
	return digest(commands)
}

func isFlag(word any) bool { return strings.HasPrefix(fmt.Sprint(word), "-") }

// listOf returns the objects in a field that is a list.
func listOf(object fields, name string) (objects []fields) {
	list, _ := object[name].([]any)
	for _, item := range list {
		one, _ := item.(fields)
		objects = append(objects, one)
	}
	return objects
}

// digest returns a short hash to record instead of the value, which may contain a password.
func digest(value any) string {
	text, _ := json.Marshal(value) // it was decoded from JSON
	return fmt.Sprintf("%.8x", sha256.Sum256(text))
}
