package manifest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// DefinitionsDir is the subdirectory for CustomResourceDefinitions. kubectl must wait for them before it creates their objects.
const DefinitionsDir = "definitions"

// The results of FileName for a Namespace, and for its default ServiceAccount.
const (
	NamespaceFile      = "01-namespace"
	DefaultAccountFile = "04-serviceaccount-default"
)

// order lists the kinds so that an object finds what it needs. A quota is last, because it refuses objects until its controller
// has counted the usage.
var order = []string{
	"Namespace", "LimitRange", "NetworkPolicy.networking.k8s.io", "ServiceAccount", "Secret", "ConfigMap",
	"Role.rbac.authorization.k8s.io", "RoleBinding.rbac.authorization.k8s.io", "PersistentVolumeClaim", "Service", otherKinds,
	"Pod", "ReplicationController", "ReplicaSet.apps", "Deployment.apps", "StatefulSet.apps", "DaemonSet.apps", "Job.batch",
	"CronJob.batch", "ResourceQuota",
}

const otherKinds = "*"

// FileName returns the relative path of the file for the object's kind, without an extension. kubectl reads a directory in the
// order of the names.
func (o *Object) FileName() string {
	name := SafeName(o.Kind())
	switch {
	case o.Kind() == definitionKind:
		return path.Join(DefinitionsDir, name)
	case o.String() == defaultAccount:
		return DefaultAccountFile
	}
	return fmt.Sprintf("%02d-%s", cmp.Or(1+slices.Index(order, o.Kind()), 1+slices.Index(order, otherKinds)), name)
}

// SafeName turns a kind or a name into a part of a file's name.
func SafeName(text string) string {
	return fmt.Sprintf("%.200s", strings.Map(func(r rune) rune {
		if (r >= 'a' && r <= 'z') || (r >= '0' && r <= '9') || r == '.' {
			return r
		}
		return '-'
	}, strings.ToLower(text)))
}

// File collects objects of one kind and namespace. It keeps only their text.
type File struct {
	Kind      string
	namespace string
	documents [][]byte            // in JSON
	patches   map[string][]string // the names of the objects, by the patch that restores their managed fields
}

// Len returns the number of objects.
func (f *File) Len() int { return len(f.documents) }

// Add appends an object.
func (f *File) Add(o *Object) error {
	document, err := json.Marshal(o.Object)
	if err != nil {
		return fmt.Errorf("encode %q as JSON", o)
	}
	f.Kind = o.Kind()
	f.namespace = o.GetNamespace()
	f.documents = append(f.documents, document)
	if patch := o.managersPatch(); patch != "" {
		if f.patches == nil {
			f.patches = map[string][]string{}
		}
		f.patches[patch] = append(f.patches[patch], o.GetName())
	}
	return nil
}

// maxYAML is the most objects in a file of YAML, which takes ten times as long as JSON.
const maxYAML = 100

// Encode returns YAML. It returns JSON for many objects, and if YAML would not give the same objects back, as happens with some
// control characters.
func (f *File) Encode() (text []byte, extension string) {
	for _, asJSON := range f.documents {
		document, _ := yaml.JSONToYAML(asJSON) // after an error, got differs
		if got, _ := yaml.YAMLToJSON(document); f.Len() > maxYAML || !bytes.Equal(got, asJSON) {
			return bytes.Join(append(slices.Clip(f.documents), nil), []byte("\n")), ".json"
		}
		text = append(append(text, "---\n"...), document...)
	}
	return text, ".yaml"
}
