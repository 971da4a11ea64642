package extract

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func written(t *testing.T, r Result, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(r.Written, name))
	must(t, err)
	return string(text)
}

// shop writes objects as an API server would.
type shop struct{ *server }

func startShop(t *testing.T) shop {
	s := shop{startServer(t, "", "--unsafe-no-fsync")}
	s.put("/k/namespaces/shop", inJSON("Namespace", "", "shop", "", ""))
	return s
}

func (s shop) add(resource, kind, name, metadata, fields string) {
	s.put("/k/"+resource+"/shop/"+name, inJSON(kind, "shop", name, metadata, fields))
}

// deleteNamespace deletes each object in a revision of its own.
func (s shop) deleteNamespace() {
	s.put("/k/namespaces/shop", inJSON("Namespace", "", "shop", deleting, ""))
	for key := range s.get("/k/") {
		if strings.Contains(key, "/shop/") {
			_, err := s.Delete(s.t.Context(), key)
			must(s.t, err)
		}
	}
	s.deletePrefix("/k/namespaces/shop")
}

func TestNewObjectsReturnOnlyWithTheirNamespace(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	s.add("configmaps", "ConfigMap", "edited", "", "")
	s.add("configmaps", "ConfigMap", "retired", "", "")
	o := Options{Backup: s.save(), Namespace: "shop"}
	s.add("configmaps", "ConfigMap", "edited", "", `,"data":{"version":"last"}`)
	s.add("configmaps", "ConfigMap", "new", "", "")
	s.add("configmaps", "ConfigMap", "stuck", "", "")
	s.add("configmaps", "ConfigMap", "stuck", deleting, "")
	s.add("configmaps", "ConfigMap", "unwanted", "", "")
	s.deletePrefix("/k/configmaps/shop/unwanted")
	s.deletePrefix("/k/configmaps/shop/retired")
	began := s.revision() + 1
	s.deleteNamespace()
	o.Against = s.save()

	result := extracted(t, o)
	want := []string{
		"deleted ConfigMap/edited", "deleted ConfigMap/new", "deleted ConfigMap/retired", "deleted ConfigMap/stuck separate",
		"deleted ConfigMap/unwanted separate", "deleted Namespace/shop",
	}
	if diff := cmp.Diff(want, listed(result)); diff != "" {
		t.Errorf("the objects (-want +got):\n%s", diff)
	}
	wantText(t, written(t, result, "06-configmap.yaml"), "version: last")
	wantWarnings(t, result, fmt.Sprintf("before the namespace: ConfigMap/retired. To leave them out, pass --deleted-at %d", began))

	// The operator deletes what a GitOps sync has created meanwhile.
	s.put("/k/namespaces/shop", inJSON("Namespace", "", "shop", "", ""))
	s.add("configmaps", "ConfigMap", "edited", "", `,"data":{"version":"git"}`)
	s.deleteNamespace()
	o.Against = s.save()
	result = extracted(t, o)
	wantText(t, written(t, result, "06-configmap.yaml"), "version: last")
	wantWarnings(t, result, "deleted more than once")

	o.DeletedAt = began
	wantText(t, extracted(t, o).Text(), "ConfigMap/retired (left out: earlier)")
}

func TestWhatMayRunAgainWaitsForAReview(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	custom := func(kind, name, metadata, fields string) {
		s.put("/k/example.com/"+strings.ToLower(kind)+"s/shop/"+name, strings.Replace(inJSON(kind, "shop", name, metadata, fields), "v1", "example.com/v1", 1))
	}
	custom("Restore", "done", "", `,"status":{"state":"Succeeded"}`)
	custom("Restore", "odd", "", `,"status":{"step":7}`)
	s.add("serviceaccounts", "ServiceAccount", "default", "", "")
	custom("Rule", "alert", "", "")
	custom("Endpoint", "web", `,"ownerReferences":[{"apiVersion":"v1","kind":"Pod","name":"web","uid":"web"}]`, `,"status":{"id":1}`)

	result := extracted(t, Options{Backup: s.save(), Namespace: "shop"})
	beginning, _, _ := strings.Cut(result.Text(), "\n\n")
	wantText(t, beginning, "\n  2 Restore.example.com\nTheir workloads stay down")
	wantText(t, result.Text(), "kubectl create -f "+result.Written+"/review/restore.example.com.yaml", "Endpoint.example.com/web (left out: owned)",
		"ServiceAccount/default (left out: automatic)")
	files, err := filepath.Glob(result.Written + "/*.yaml")
	must(t, err)
	if len(files) != 2 || len(result.Commands) != 1 || len(result.Review) != 1 {
		t.Errorf("got the files %q and the commands %q, want one command for the namespace and the rule", files, result.Commands)
	}
}
