package manifest

import (
	"encoding/json"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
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
