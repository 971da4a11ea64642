package jobmanifest

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/yamlfile"
)

// The kinds that a Pod refers to.
const (
	ConfigMap      = "ConfigMap"
	Secret         = "Secret"
	Claim          = "PersistentVolumeClaim"
	ServiceAccount = "ServiceAccount"
)

// Object is an object of Kubernetes.
type Object struct {
	Kind, Name string
	Namespace  string // "": the manifest names none
	Top        Value
}

// Parse returns the objects in a file, also those in a List. It skips documents without a kind.
func Parse(file string, content []byte) (objects []Object, err error) {
	tops, err := yamlfile.ReadAll(bytes.NewReader(content))
	if err != nil {
		if err = fmt.Errorf("%s: %w", file, err); bytes.Contains(content, []byte("{{")) {
			err = hint.Add(err, "render templates first, for example with `helm template`")
		}
		return nil, err
	}
	for _, top := range tops {
		document := Value{file, top}
		for _, v := range append(document.At("items").Items(), document) {
			if kind := v.At("kind").Text(); kind != "" && kind != "List" {
				objects = append(objects, Object{Kind: kind, Name: v.At("metadata", "name").Text(), Namespace: v.At("metadata", "namespace").Text(), Top: v})
			}
		}
	}
	return objects, nil
}

// Fields returns the object in a form that can be applied to another cluster, without the cluster-specific fields that
// `kubectl get` prints. namespace is used if the object has none; kubectl drops it for cluster-scoped kinds.
func (o Object) Fields(namespace string) map[string]any {
	fields := o.Top.plain().(map[string]any) // an object with a kind is always a mapping
	fields["metadata"] = map[string]any{"name": o.Name, "namespace": cmp.Or(o.Namespace, namespace), "labels": o.Top.At("metadata", "labels").plain()}
	delete(fields, "status")
	spec, _ := fields["spec"].(map[string]any)
	claim, _ := spec["claimRef"].(map[string]any)
	delete(claim, "uid")
	return fields
}

// SecretValues returns the values of a Secret, each plain and in base64.
func (o Object) SecretValues() (values []string) {
	if o.Kind != Secret {
		return nil
	}
	for _, key := range o.Top.At("data").Keys() {
		encoded := o.Top.At("data", key).Text()
		plain, _ := base64.StdEncoding.DecodeString(encoded) // the API server rejects invalid base64 later
		values = append(values, string(plain), encoded)
	}
	for _, key := range o.Top.At("stringData").Keys() {
		plain := o.Top.At("stringData", key).Text()
		values = append(values, plain, base64.StdEncoding.EncodeToString([]byte(plain)))
	}
	return values
}

// SecretHas reports whether the object is a Secret with a text in one of its values.
func (o Object) SecretHas(text string) bool {
	return slices.ContainsFunc(o.SecretValues(), func(value string) bool { return strings.Contains(value, text) })
}
