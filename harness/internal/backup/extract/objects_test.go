package extract

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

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

func (s shop) claim(name, volume, metadata string) {
	s.add("persistentvolumeclaims", claimKind, name, metadata, fmt.Sprintf(`,"spec":{"volumeName":%q}`, volume))
}

func (s shop) volume(name, policy, phase, claim, uid string) {
	s.put("/k/persistentvolumes/"+name, inJSON("PersistentVolume", "", name, "", fmt.Sprintf(
		`,"spec":{"persistentVolumeReclaimPolicy":%q,"claimRef":{"namespace":"shop","name":%q,"uid":%q}},"status":{"phase":%q}`, policy, claim, uid, phase)))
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

func TestEachClaimIsFollowedToItsVolume(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	for _, name := range []string{"kept", "doomed", "gone", "detached", "taken"} {
		s.claim(name, "pv-"+name, ownedBy("StatefulSet", "db"))
		s.volume("pv-"+name, "Retain", "Bound", name, name)
	}
	s.claim("late", "", "")
	s.claim("scratch", "pv-scratch", ownedBy("Pod", "web"))
	o := Options{Backup: s.save(), Namespace: "shop"}
	s.deleteNamespace()
	s.volume("pv-kept", "Retain", "Released", "kept", "kept")
	s.volume("pv-late", "Retain", "Released", "late", "late")
	s.volume("pv-newer", "Retain", "Released", "newer", "newer")
	s.volume("pv-doomed", "Delete", "Failed", "doomed", "doomed")
	s.volume("pv-gone", "Delete", "Released", "gone", "gone")
	s.volume("pv-taken", "Retain", "Bound", "other", "other")
	s.compact()
	s.deletePrefix("/k/persistentvolumes/pv-gone")
	s.deletePrefix("/k/persistentvolumes/pv-detached")
	o.Against = s.save()

	result := extracted(t, o)
	want := []Volume{
		{claimKind + "/detached", "pv-detached", VolumeGone, "", ""}, {claimKind + "/doomed", "pv-doomed", VolumeReturns, "", ""},
		{claimKind + "/gone", "pv-gone", VolumeGone, "", ""}, {claimKind + "/kept", "pv-kept", VolumeReturns, "", ""},
		{claimKind + "/late", "pv-late", VolumeReturns, "", ""}, {claimKind + "/taken", "pv-taken", VolumeTaken, "shop/other", ""},
	}
	if diff := cmp.Diff(want, result.Volumes); diff != "" {
		t.Errorf("the volumes (-want +got):\n%s", diff)
	}
	var got []string
	for _, command := range result.Commands {
		got = append(got, strings.Join(strings.Fields(command)[1:4], " "))
	}
	if diff := cmp.Diff([]string{"patch pv pv-doomed", "patch pv pv-doomed", "patch pv pv-kept", "patch pv pv-late", "create -f " + result.Written}, got); diff != "" {
		t.Errorf("the commands (-want +got):\n%s", diff)
	}
	wantText(t, result.Commands[0], "Retain")
	wantText(t, written(t, result, "09-persistentvolumeclaim.yaml"), "volumeName: pv-late", "volumeName: pv-gone")
	wantText(t, written(t, result, "optional/persistentvolume-pv-detached.yaml"), "name: detached")
	wantText(t, result.Text(), "its volume pv-gone is gone", "To give PersistentVolumeClaim/gone a new volume", "PersistentVolumeClaim/scratch (left out: owned)")
	wantWarnings(t, result, "pv-newer stays Released")
	if empty := written(t, result, "optional/persistentvolumeclaim-gone.yaml"); strings.Contains(empty, "volumeName") {
		t.Errorf("got %s, want a claim for any volume", empty)
	}
}

func TestAReplacedClaimKeepsBothVolumesAndItsPod(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	s.claim("data", "old", "")
	o := Options{Backup: s.save(), Namespace: "shop"}
	s.deleteNamespace()
	s.put("/k/namespaces/shop", inJSON("Namespace", "", "shop", "", ""))
	s.volume("old", "Retain", "Released", "data", "data")
	s.volume("new", "Delete", "Bound", "data", "data")
	s.claim("data", "new", "")
	s.add("pods", "Pod", "db", "", `,"spec":{"volumes":[{"persistentVolumeClaim":{"claimName":"data"}}]}`)
	s.compact()
	o.Against = s.save()

	result := extracted(t, o)
	if text := result.Text(); !strings.HasPrefix(text, "PersistentVolumeClaim/data already has another volume, new. Its old data is on old.") {
		t.Errorf("got %s, want it to begin with the other volume", text)
	}
	wantText(t, result.Commands[0], "patch pv new", "Retain")
	wantNoText(t, fmt.Sprint(result.Commands), "delete")
	wantText(t, result.Choices[0].Command, `"/metadata/uid","value":"data"}]' && kubectl patch pv new`, `"Retain"}]' && kubectl patch pv old`, "&& kubectl --namespace shop delete pvc data")
	wantText(t, result.Choices[0].Command, "(set -- db $(", "delete pod")
	wantText(t, result.Choices[1].Command, "optional/pod-db.yaml")
	wantText(t, written(t, result, "optional/pod-db.yaml"), "name: db")
}

func TestServicesKeepWhatIsFree(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	const spec = `,"spec":{"clusterIP":%q,"clusterIPs":[%[1]q],"ports":[{"port":80,"nodePort":%d}]}`
	s.add("services/specs", serviceKind, "a", "", fmt.Sprintf(spec, "10.0.0.1", 30001))
	s.add("services/specs", serviceKind, "b", "", fmt.Sprintf(spec, "10.0.0.2", 30002))
	o := Options{Backup: s.save(), Namespace: "shop"}
	s.deleteNamespace()
	s.put("/k/services/specs/other/c", inJSON(serviceKind, "other", "c", "", fmt.Sprintf(spec, "10.0.0.3", 30001)))
	o.Against = s.save()

	result := extracted(t, o)
	wantWarnings(t, result, "Service/a does not get its node port 30001 back, because the Service other/c has it now")
	text := written(t, result, "10-service.yaml")
	wantText(t, text, "clusterIP: 10.0.0.1", "clusterIP: 10.0.0.2", "nodePort: 30002")
	if strings.Contains(text, "30001") || strings.Index(text, "name: a") < strings.Index(text, "name: b") {
		t.Errorf("got %s, want the Service a last, and without its port", text)
	}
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

func TestWhatCannotReturnIsNamed(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	store := func(key, version, kind string, meta metav1.ObjectMeta, more string) {
		meta.Namespace = "shop"
		raw, err := (&metav1.PartialObjectMetadata{ObjectMeta: meta}).Marshal()
		must(t, err)
		value, err := (&runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: version, Kind: kind}, Raw: append(raw, more...)}).Marshal()
		must(t, err)
		s.put(key, "k8s\x00"+string(value))
	}
	const specWithUnknownField = "\x12\x04\xd2\x05\x01x"
	store("/k/pods/shop/web", "v1", "Pod", metav1.ObjectMeta{Name: "web"}, specWithUnknownField)
	store("/k/podcertificaterequests/shop/web", "certificates.k8s.io/v1beta1", "PodCertificateRequest",
		metav1.ObjectMeta{Name: "web", OwnerReferences: []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: "web"}}}, "")
	s.add("services/specs", serviceKind, "front", "", `,"status":{"loadBalancer":{"ingress":[{"ip":"192.0.2.1"}]}}`)

	result := extracted(t, Options{Backup: s.save(), Namespace: "shop"})
	wantWarnings(t, result, "Pod/web: it loses fields", "Service/front: it gets a new load balancer")
	wantText(t, result.Text(), "PodCertificateRequest.certificates.k8s.io/web (left out: owned)")
}
