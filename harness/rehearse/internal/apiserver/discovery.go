package apiserver

import (
	"cmp"
	"context"
	"slices"

	discoveryv2 "k8s.io/api/apidiscovery/v2"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// oldDirectories maps resources to their directories in etcd, where the two names differ (SpecialDefaultResourcePrefixes in
// Kubernetes' pkg/kubeapiserver).
var oldDirectories = map[string]string{"nodes": "minions", "services": "services/specs", "endpoints": "services/endpoints", "replicationcontrollers": "controllers", "ingresses": "ingress"}

// discover uses API discovery to set the name, kind and endpoints of each resource that the API server serves. If two API
// groups share a directory in etcd, as for events, the first group determines the name.
func (c *client) discover(ctx context.Context, resources map[string]*Resource) error {
	custom, _, outcome, err := c.list(ctx, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "")
	if outcome == Readable { // otherwise this hook never ends, and no custom resource is served
		_, err = c.get(ctx, "/readyz/poststarthook/start-apiextensions-controllers", "", "", nil)
	}
	if err != nil {
		return err
	}
	for _, root := range []string{"/api", "/apis"} {
		var groups discoveryv2.APIGroupDiscoveryList
		if _, err := c.get(ctx, root, "", "g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList", &groups); err != nil {
			return err
		}
		for _, group := range groups.Items {
			for _, version := range group.Versions {
				api := root + "/" + schema.GroupVersion{Group: group.Name, Version: version.Version}.String()
				for _, served := range version.Resources {
					name := schema.GroupResource{Group: group.Name, Resource: served.Resource}.String()
					r := resources[group.Name+"/"+served.Resource]
					if r == nil && !slices.Contains(custom, name) { // most built-in resources are stored without their group
						r = resources[cmp.Or(oldDirectories[served.Resource], served.Resource)]
					}
					if r == nil || !slices.Contains(served.Verbs, "list") {
						continue
					}
					if len(r.endpoints) == 0 {
						r.Name = name
						r.Kind = served.ResponseKind.Kind
					}
					r.endpoints = append(r.endpoints, api+"/"+served.Resource)
				}
			}
		}
	}
	return nil
}
