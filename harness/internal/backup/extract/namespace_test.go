package extract

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime"
)

// inJSON returns an object of the core group. metadata and fields are lists of members that begin with a comma.
func inJSON(kind, namespace, name, metadata, fields string) string {
	return fmt.Sprintf(`{"apiVersion":"v1","kind":%q,"metadata":{"name":%q,"namespace":%q,"uid":%[2]q%[4]s}%[5]s}`, kind, name, namespace, metadata, fields)
}

func ownedBy(kind, name string) string {
	return fmt.Sprintf(`,"ownerReferences":[{"apiVersion":"v1","kind":%q,"name":%q,"uid":%[2]q,"controller":true}]`, kind, name)
}

const deleting = `,"deletionTimestamp":"2030-01-01T00:00:00Z"`

func listed(r Result) (lines []string) {
	for _, e := range r.Entries {
		lines = append(lines, strings.TrimSpace(fmt.Sprint(e.Change, " ", e.Name, " ", e.LeftOut)))
	}
	return lines
}

func wantWarnings(t *testing.T, r Result, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if got := strings.Join(r.Warnings, "\n"); !strings.Contains(got, want) {
			t.Errorf("got the warnings %q, want one with %q", got, want)
		}
	}
}

func TestNamespaceSelectsAndLeavesOut(t *testing.T) {
	t.Parallel()
	unknown, err := (&runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: "route.openshift.io/v1", Kind: "Route"}, Raw: []byte("\n\t\n\x01r\x1a\x04shop")}).Marshal()
	must(t, err)
	s := startServer(t, "")
	for key, value := range map[string]string{
		"/k/namespaces/shop":            inJSON("Namespace", "", "shop", "", ""),
		"/k/configmaps/shop/kept":       inJSON("ConfigMap", "shop", "kept", "", ""),
		"/k/configmaps/shop/edited":     inJSON("ConfigMap", "shop", "edited", "", ""),
		"/k/configmaps/shop/going":      inJSON("ConfigMap", "shop", "going", deleting, ""),
		"/k/configmaps/shop/lost":       inJSON("ConfigMap", "shop", "lost", "", ""),
		"/k/pods/shop/done":             inJSON("Pod", "shop", "done", "", `,"status":{"phase":"Succeeded"}`),
		"/k/pods/shop/mirror":           inJSON("Pod", "shop", "mirror", ownedBy("Node", "n1"), ""),
		"/k/secrets/shop/generated":     inJSON("Secret", "shop", "generated", ownedBy("ConfigMap", "lost"), ""),
		"/k/secrets/shop/kms":           "k8s:enc:kms:v2:vault:data",
		"/openshift.io/routes/shop/r":   "k8s\x00" + string(unknown),
		"/k/configmaps/shop2/other":     inJSON("ConfigMap", "shop2", "other", "", ""),
		"/k/configmaps/namespaces/shop": inJSON("ConfigMap", "namespaces", "shop", "", ""),
		"/k/example.com/shop/global":    "k8s:enc:kms:v2:vault:data",
		"/calico/shop/no-object":        "{}",
		"/calico/endpoints/shop/gone":   inJSON("WorkloadEndpoint", "shop", "gone", "", ""),
		"/calico/policies/shop/kept":    inJSON("NetworkPolicy", "shop", "kept", "", ""),
	} {
		s.put(key, value)
	}
	o := Options{Backup: s.save(), Namespace: "shop", Out: filepath.Join(t.TempDir(), "out")}
	for _, prefix := range []string{"/k/configmaps/shop/going", "/k/configmaps/shop/lost", "/k/pods/", "/k/secrets/", "/openshift.io/", "/calico/endpoints/"} {
		s.deletePrefix(prefix)
	}
	s.put("/k/configmaps/shop/kept", inJSON("ConfigMap", "shop", "kept", `,"generation":2`, ""))
	s.put("/k/configmaps/shop/edited", inJSON("ConfigMap", "shop", "edited", "", `,"data":{"a":"b"}`))
	s.put("/k/configmaps/shop/new", inJSON("ConfigMap", "shop", "new", "", ""))
	o.Against = s.save()

	_, err = Run(t.Context(), o)
	if left, _ := os.ReadDir(filepath.Dir(o.Out)); err == nil || !strings.Contains(err.Error(), "2 objects cannot be read") || len(left) > 0 {
		t.Errorf("got %v and the files %v, want a refusal and none", err, left)
	}

	o.SkipUnreadable = true
	result := extracted(t, o)
	want := []string{
		"changed ConfigMap/edited", "deleted ConfigMap/going deleting", "deleted ConfigMap/lost", "added ConfigMap/new", "deleted Pod/done finished",
		"deleted Pod/mirror owned", "deleted Secret/generated owned", "deleted /k/secrets/shop/kms unreadable", "deleted Route.route.openshift.io/r unreadable",
	}
	if diff := cmp.Diff(want, listed(result)); diff != "" || result.Missing != 1 || result.Unchanged != 2 {
		t.Errorf("got %d missing and %d unchanged, want 1 and 2 (-want +got):\n%s", result.Missing, result.Unchanged, diff)
	}
	wantWarnings(t, result, "Pod/mirror is left out, but its controller Node/n1 is not among", "Secret/generated is left out, because its controller")

	o.IncludeOwned = true
	s.put("/k/namespaces/shop", inJSON("Namespace", "", "shop", deleting, ""))
	o.Against = s.save()
	result = extracted(t, o)
	wantWarnings(t, result, "the namespace is still being deleted")
	if result.Missing != 7 {
		t.Errorf("got %s, want the namespace, four ConfigMaps and the two owned objects", result.Text())
	}
}

func TestNamespaceOfOneCluster(t *testing.T) {
	t.Parallel()
	s := startServer(t, "")
	s.put("/a/namespaces/shop", inJSON("Namespace", "", "shop", "", ""))
	s.put("/b/namespaces/shop", inJSON("Namespace", "", "shop", "", ""))
	s.put("/b/configmaps/shop/b", inJSON("ConfigMap", "shop", "b", "", ""))
	backup := s.save()

	if _, err := Run(t.Context(), Options{Backup: backup, Namespace: "shop"}); err == nil || !strings.Contains(err.Error(), "under /a/ and /b/") {
		t.Errorf("got %v, want a refusal that names both prefixes", err)
	}
	if _, err := Run(t.Context(), Options{Backup: backup, Namespace: "sho"}); !errors.Is(err, ErrNotInBackup) {
		t.Errorf("got %v, want an error for a namespace that is not there", err)
	}
	tooNarrow := Options{Backup: backup, Namespace: "shop", Prefixes: []string{"/b/configmaps/"}}
	if _, err := Run(t.Context(), tooNarrow); !errors.Is(err, ErrNotInBackup) || !strings.Contains(err.Error(), "--etcd-prefix") {
		t.Errorf("got %v, want an error that explains --prefix", err)
	}
	if got := listed(extracted(t, Options{Backup: backup, Namespace: "shop", Prefixes: []string{"/a/"}})); fmt.Sprint(got) != "[found Namespace/shop]" {
		t.Errorf("got %q, want only the first cluster's namespace", got)
	}
}
