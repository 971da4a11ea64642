package manifest

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// manager is an entry of metadata.managedFields. It has no time, so that similar objects have equal entries.
type manager struct {
	Manager     string          `json:"manager,omitempty"`
	Operation   string          `json:"operation"`
	APIVersion  string          `json:"apiVersion"`
	FieldsType  string          `json:"fieldsType"`
	FieldsV1    json.RawMessage `json:"fieldsV1,omitempty"`
	Subresource string          `json:"subresource,omitempty"`
}

func managersOf(entries []metav1.ManagedFieldsEntry) (managers []manager) {
	for _, e := range entries {
		m := manager{Manager: e.Manager, Operation: string(e.Operation), APIVersion: e.APIVersion, FieldsType: e.FieldsType, Subresource: e.Subresource}
		if e.FieldsV1 != nil {
			m.FieldsV1, _ = e.FieldsV1.MarshalJSON() // an entry without fields manages nothing
		}
		managers = append(managers, m)
	}
	return managers
}

// takeManagers moves the managed fields out of an object that was stored in JSON or CBOR.
func (o *Object) takeManagers() {
	metadata := o.Map("metadata")
	if entries := metadata["managedFields"]; entries != nil {
		text, _ := json.Marshal(entries)
		_ = json.Unmarshal(text, &o.managers) // the API server ignores invalid entries too
	}
	delete(metadata, "managedFields")
}

// Chose reports whether a client has set a field of the spec. The path is that in the managed fields.
func (o *Object) Chose(path ...string) bool {
	return slices.ContainsFunc(o.managers, func(m manager) bool {
		var fields map[string]any
		return json.Unmarshal(m.FieldsV1, &fields) == nil && mapAt(mapAt(fields, "f:spec"), path...) != nil
	})
}

// managersPatch returns a merge patch that restores the managed fields, or "" if no client has used server-side apply. They cannot
// be in the manifest, because the client that creates an object takes all its fields from the other managers.
func (o *Object) managersPatch() string {
	managers := slices.DeleteFunc(slices.Clone(o.managers), func(m manager) bool { return m.Subresource == "status" })
	if !slices.ContainsFunc(managers, func(m manager) bool { return m.Operation == string(metav1.ManagedFieldsOperationApply) }) {
		return ""
	}
	text, err := json.Marshal(managers)
	if err != nil { // invalid entries
		return ""
	}
	return `{"metadata":{"managedFields":` + string(text) + "}}"
}

// maxNames is the most objects that one call of kubectl patches.
const maxNames = 200

// ManagersScript returns a shell script that restores the managed fields of the files' objects, or nil if none needs that.
func ManagersScript(files ...*File) []byte {
	var calls []byte
	for _, f := range files {
		namespace := ""
		if f.namespace != "" {
			namespace = " --namespace " + words.ScriptWord(f.namespace)
		}
		for _, patch := range slices.Sorted(maps.Keys(f.patches)) {
			for names := range slices.Chunk(f.patches[patch], maxNames) {
				quoted := []string{words.ScriptWord(f.Kind)}
				for _, name := range names {
					quoted = append(quoted, words.ScriptWord(name))
				}
				calls = fmt.Appendf(calls, `found=$(kubectl "$@"%s get --ignore-not-found -o name -- %s) || status=1
[ -z "$found" ] || kubectl "$@"%[1]s patch --type merge --patch-file /dev/stdin -- $found <<'END' || status=1
%[3]s
END
`, namespace, strings.Join(quoted, " "), patch)
			}
		}
	}
	if calls == nil {
		return nil
	}
	return fmt.Appendf(nil, `#!/bin/sh
# Gives the fields of the created objects back to their managers, so that the next server-side apply has no conflict.
# It changes only metadata.managedFields. Its arguments are flags of kubectl, such as --context.
# It passes over objects that do not exist.
set -f
IFS='
'
status=0
%sexit "$status"
`, calls)
}
