package manifest

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime"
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
		pod        = "{apiVersion: v1, kind: Pod, metadata: {name: a"
		claim      = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: a"
		job        = "{apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: {"
		definition = "kind: CustomResourceDefinition, metadata: {name: a}, spec: {"
	)
	for stored, want := range map[string]string{
		pod + ", uid: u, resourceVersion: '1', ownerReferences: [{uid: o}]}, spec: {nodeName: n1, ephemeralContainers: []}, status: {}}": pod + "}, spec: {}}",

		pod + ", managedFields: [{fieldsV1: {'f:spec': {'f:nodeName': {}}}}]}, spec: {nodeName: n1}}": pod + "}, spec: {nodeName: n1}}",

		claim + ", annotations: {pv.kubernetes.io/bind-completed: 'yes'}}, spec: {volumeName: v}}": claim + "}, spec: {volumeName: v}}",

		job + "manualSelector: true, selector: {}}}": job + "manualSelector: true, selector: {}}}",

		"{apiVersion: apiextensions.k8s.io/v1beta1, " + definition + "version: v1, versions: [{name: v1}], validation: {a: b}, " +
			"conversion: {strategy: Webhook, webhookClientConfig: {url: u}, conversionReviewVersions: [v1]}}}": "{apiVersion: apiextensions.k8s.io/v1, " + definition +
			"versions: [{name: v1, schema: {a: b}}], conversion: {strategy: Webhook, webhook: {clientConfig: {url: u}, conversionReviewVersions: [v1]}}}}",
	} {
		got := decoded(t, stored)
		got.Clean(nil)
		if diff := cmp.Diff(decoded(t, want).Object, got.Object); diff != "" {
			t.Errorf("%s (-want +got):\n%s", stored, diff)
		}
	}
}

func TestStatusStaysIfClientsSetIt(t *testing.T) {
	value, err := direct.Marshal(decoded(t, "{apiVersion: example.com/v1, kind: Order, metadata: {name: a}, status: {paid: true}}").Object)
	if err != nil {
		t.Fatal(err)
	}
	value = append([]byte(cborMagic), value...)
	if m, err := DecodeMetadata(value); err != nil || m.String() != "Order.example.com/a" {
		t.Errorf("got the metadata %v and %v, want that of the order", m, err)
	}
	for version, want := range map[string]bool{"{name: v1}": true, "{name: v1, subresources: {status: {}}}": false} {
		order, err := Decode(value)
		if err != nil {
			t.Fatal(err)
		}
		definition := decoded(t, "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: a}, spec: {versions: ["+version+"]}}")
		if got := order.MayRunAgain(definition); got == want {
			t.Errorf("%s: got that it may run again: %v, want %v", version, got, !want)
		}
		order.Clean(definition)
		if _, got := order.Object["status"]; got != want {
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
	var got []string
	for _, o := range objects {
		var file File
		if err := file.Add(o); err != nil {
			t.Fatal(err)
		}
		_, extension := file.Encode()
		got = append(got, o.FileName()+extension)
	}
	slices.Sort(got)
	want := []string{NamespaceFile + ".yaml", "04-serviceaccount-default.yaml", "05-secret.yaml", "06-configmap.json", "11-..-..-odd.yaml", "15-deployment.apps.yaml"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the files (-want +got):\n%s", diff)
	}
}

func TestOneTimeWorkMayRunAgain(t *testing.T) {
	for object, want := range map[string]bool{
		"batch/v1, kind: Job, spec: {}":                           true,
		"batch/v1, kind: Job, spec: {suspend: true}":              false,
		"v1, kind: Pod, spec: {restartPolicy: Never}":             true,
		"v1, kind: Pod, spec: {restartPolicy: Always}":            false,
		"apps/v1, kind: Deployment, status: {replicas: 1}":        false,
		"example.com/v1, kind: Restore, status: {state: Running}": true,
		"example.com/v1, kind: Restore, status: done":             true,
		"example.com/v1, kind: Rule, status: {}":                  false,
	} {
		if got := decoded(t, "{metadata: {name: a}, apiVersion: "+object+"}").MayRunAgain(nil); got != want {
			t.Errorf("%s: got %t, want %t", object, got, want)
		}
	}
}

func TestUnknownFieldsAreNoticed(t *testing.T) {
	const metadata, container = "\n\x05\n\x03web", "\x12\x05\n\x03web"
	for name, c := range map[string]struct {
		pod  string
		want bool
	}{
		"none":                   {metadata + "\x12\x07" + container, false},
		"a string in the spec":   {metadata + "\x12\x0b" + container + "\xd2\x05\x01x", true},
		"false in a container":   {metadata + "\x12\x0a\x12\x08\n\x03web\xd0\x05\x00", true},
		"an empty string":        {metadata + "\x12\x0a" + container + "\xd2\x05\x00", false},
		"a string in the status": {metadata + "\x1a\x04\xd2\x05\x01x", false},
	} {
		value, err := (&runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: "v1", Kind: "Pod"}, Raw: []byte(c.pod)}).Marshal()
		if err != nil {
			t.Fatal(err)
		}
		o, err := Decode(append([]byte(protobufMagic), value...))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := strings.Contains(strings.Join(o.Caveats(), " "), "loses fields"); got != c.want {
			t.Errorf("%s: got a caveat: %t, want %t", name, got, c.want)
		}
	}
}

func TestAVersionThatIsNotServedIsReplaced(t *testing.T) {
	for strategy, want := range map[string]string{"None": "example.com/v2", "Webhook": "example.com/v1"} {
		order := decoded(t, "{apiVersion: example.com/v1, kind: Order, metadata: {name: a}}")
		err := order.UseServedVersion(decoded(t, "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: a}, "+
			"spec: {conversion: {strategy: "+strategy+"}, versions: [{name: v1, served: false}, {name: v2, served: true}]}}"))
		if got := order.GetAPIVersion(); got != want || (err != nil) != (strategy == "Webhook") {
			t.Errorf("%s: got %s and %v, want %s, and an error only for a webhook", strategy, got, err, want)
		}
	}
}
