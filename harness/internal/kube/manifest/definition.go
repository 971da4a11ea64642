package manifest

import (
	"fmt"
	"slices"
)

const (
	definitionGroup = "apiextensions.k8s.io"
	definitionKind  = "CustomResourceDefinition." + definitionGroup
)

// DefinitionFolder is the part of an etcd key that precedes the name of a CustomResourceDefinition.
const DefinitionFolder = "/" + definitionGroup + "/customresourcedefinitions/"

// upgradeDefinition converts a CustomResourceDefinition from v1beta1, which the API server stores but no longer serves, to v1.
// Kubernetes' own conversion is in a module that requires the whole API server.
func (o *Object) upgradeDefinition() {
	o.SetAPIVersion(definitionGroup + "/v1")
	spec := mapAt(o.Object, "spec")
	versions := mapsIn(spec["versions"])
	for _, version := range versions { // v1beta1 has these fields only once if they are the same in all versions
		copyField(spec, "validation", version, "schema")
		for _, name := range []string{"subresources", "additionalPrinterColumns", "selectableFields"} {
			copyField(spec, name, version, name)
		}
		for _, column := range mapsIn(version["additionalPrinterColumns"]) {
			copyField(column, "JSONPath", column, "jsonPath")
			delete(column, "JSONPath")
		}
	}
	remove(spec, "version", "validation", "subresources", "additionalPrinterColumns", "selectableFields")
	if spec["preserveUnknownFields"] == false {
		delete(spec, "preserveUnknownFields")
	}

	if conversion := mapAt(spec, "conversion"); conversion["strategy"] == "Webhook" {
		webhook := map[string]any{}
		copyField(conversion, "webhookClientConfig", webhook, "clientConfig")
		copyField(conversion, "conversionReviewVersions", webhook, "conversionReviewVersions")
		spec["conversion"] = map[string]any{"strategy": "Webhook", "webhook": webhook}
	}
}

func copyField(from map[string]any, name string, to map[string]any, newName string) {
	if value, ok := from[name]; ok {
		to[newName] = value
	}
}

// statusIsData reports whether a definition makes the status of a version an ordinary field, which clients set.
func (o *Object) statusIsData(version string) bool {
	return slices.ContainsFunc(mapsIn(mapAt(o.Object, "spec")["versions"]), func(v map[string]any) bool {
		return v["name"] == version && mapAt(v, "subresources", "status") == nil
	})
}

// UseServedVersion gives a custom resource a version that its definition serves. It fails if only a webhook can convert it.
func (o *Object) UseServedVersion(definition *Object) error {
	kind := o.GroupVersionKind()
	versions := definition.List("spec", "versions")
	if !slices.ContainsFunc(versions, func(v map[string]any) bool { return v["name"] == kind.Version && v["served"] == false }) {
		return nil
	}
	i := slices.IndexFunc(versions, func(v map[string]any) bool { return v["served"] == true && v["storage"] == true })
	if i < 0 {
		i = slices.IndexFunc(versions, func(v map[string]any) bool { return v["served"] == true })
	}
	if i < 0 || definition.Text("spec", "conversion", "strategy") == "Webhook" {
		return fmt.Errorf("it is stored as %s, which is not served, and firedrill cannot convert it", kind.GroupVersion())
	}
	o.SetAPIVersion(fmt.Sprint(kind.Group, "/", versions[i]["name"])) // the strategy None changes nothing else
	return nil
}
