package manifest

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	"sigs.k8s.io/yaml"
)

func decoded(t *testing.T, text string) *Object {
	t.Helper()
	value, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	o, err := Decode(value)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return o
}

func TestCleanRemovesWhatKubernetesSets(t *testing.T) {
	const (
		service    = "{apiVersion: v1, kind: Service, metadata: {name: a"
		pod        = "{apiVersion: v1, kind: Pod, metadata: {name: a"
		claim      = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: a"
		job        = "{apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: {"
		definition = "kind: CustomResourceDefinition, metadata: {name: a}, spec: {"
	)
	for stored, want := range map[string]string{
		pod + ", uid: u, resourceVersion: '1', ownerReferences: [{uid: o}]}, spec: {nodeName: n1, ephemeralContainers: []}, status: {}}": pod + "}, spec: {}}",

		pod + ", managedFields: [{fieldsV1: {'f:spec': {'f:nodeName': {}}}}]}, spec: {nodeName: n1}}": pod + "}, spec: {nodeName: n1}}",

		service + "}, spec: {clusterIP: 10.0.0.1, clusterIPs: [10.0.0.1], healthCheckNodePort: 1, ports: [{port: 80, nodePort: 2}]}}": service + "}, spec: {ports: [{port: 80}]}}",

		claim + ", annotations: {pv.kubernetes.io/bind-completed: 'yes'}}, spec: {volumeName: v}}": claim + "}, spec: {volumeName: v}}",

		job + "manualSelector: true, selector: {}}}": job + "manualSelector: true, selector: {}}}",

		"{apiVersion: apiextensions.k8s.io/v1beta1, " + definition + "version: v1, versions: [{name: v1}], validation: {a: b}, " +
			"conversion: {strategy: Webhook, webhookClientConfig: {url: u}, conversionReviewVersions: [v1]}}}": "{apiVersion: apiextensions.k8s.io/v1, " + definition +
			"versions: [{name: v1, schema: {a: b}}], conversion: {strategy: Webhook, webhook: {clientConfig: {url: u}, conversionReviewVersions: [v1]}}}}",
	} {
		if diff := cmp.Diff(decoded(t, want).Object, decoded(t, stored).Clean(nil).Object); diff != "" {
			t.Errorf("%s (-want +got):\n%s", stored, diff)
		}
	}
}

func TestStatusStaysIfClientsSetIt(t *testing.T) {
	value, err := direct.Marshal(decoded(t, "{apiVersion: example.com/v1, kind: Order, metadata: {name: a}, status: {paid: true}}").Object)
	if err != nil {
		t.Fatal(err)
	}
	order, err := Decode(append([]byte("\xd9\xd9\xf7"), value...))
	if err != nil {
		t.Fatal(err)
	}
	for version, want := range map[string]bool{"{name: v1}": true, "{name: v1, subresources: {status: {}}}": false} {
		definition := decoded(t, "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: a}, spec: {versions: ["+version+"]}}")
		if _, got := order.Clean(definition).Object["status"]; got != want {
			t.Errorf("%s: got a status: %v, want %v", version, got, want)
		}
	}
}

func TestFilesAreInTheOrderOfCreation(t *testing.T) {
	var objects []*Object
	for _, kind := range []string{"apps/v1, kind: Deployment", "v1, kind: ../../Odd", "v1, kind: Secret", "v1, kind: Namespace", "v1, kind: ServiceAccount"} {
		objects = append(objects, decoded(t, "{apiVersion: "+kind+", metadata: {name: default}}"))
	}
	objects = append(objects, decoded(t, `{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {a: "\x7f"}}`))
	files, err := Files(objects)
	want := []string{"01-namespace.yaml", "04-serviceaccount-default.yaml", "05-secret.yaml", "06-configmap.json", "11-..-..-odd.yaml", "15-deployment.apps.yaml"}
	if diff := cmp.Diff(want, slices.Sorted(maps.Keys(files))); diff != "" || err != nil {
		t.Errorf("got %v (-want +got):\n%s", err, diff)
	}
}

func TestAnUnfinishedJobHasACaveat(t *testing.T) {
	for spec, want := range map[string]bool{"{}": true, "{suspend: false}": true, "{suspend: true}": false} {
		job := decoded(t, "{apiVersion: batch/v1, kind: Job, metadata: {name: a}, status: {active: 1}, spec: "+spec+"}")
		if got := job.Clean(nil).Caveat(); strings.Contains(got, "runs again") != want {
			t.Errorf("%s: got the caveat %q, want one that it runs again: %t", spec, got, want)
		}
	}
}
