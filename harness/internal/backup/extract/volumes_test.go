package extract

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func wantNoText(t *testing.T, got string, unwanted ...string) {
	t.Helper()
	for _, text := range unwanted {
		if strings.Contains(got, text) {
			t.Errorf("got:\n%s\nwant no %q in it", got, text)
		}
	}
}

func (s shop) createNamespace() { s.put("/k/namespaces/shop", inJSON("Namespace", "", "shop", "", "")) }

func (s shop) podWithClaim(metadata string) {
	s.add("pods", "Pod", "db", metadata, `,"spec":{"volumes":[{"persistentVolumeClaim":{"claimName":"data"}}]}`)
}

// startShopWithClaim returns the options for a backup in which the claim data has the volume old.
func startShopWithClaim(t *testing.T, policy string) (shop, Options) {
	s := startShop(t)
	s.claim("data", "old", "")
	s.volume("old", policy, "Bound", "data", "data")
	return s, Options{Backup: s.save(), Namespace: "shop"}
}

func TestADeletedSuccessorDoesNotStandForItsClaim(t *testing.T) {
	t.Parallel()
	s, o := startShopWithClaim(t, retain)
	s.deleteNamespace()
	s.volume("old", retain, "Released", "data", "data")
	s.createNamespace()
	s.claim("data", "empty", "")
	s.compact()
	s.deletePrefix("/k/persistentvolumeclaims/")
	s.volume("empty", retain, "Released", "data", "second")
	o.Against = s.save()
	wantText(t, extracted(t, o).Text(), "data gets its volume old back")
}

func TestWhatWasReplacedInALivingNamespaceStays(t *testing.T) {
	t.Parallel()
	s, o := startShopWithClaim(t, retain)
	const spec = `,"spec":{"ports":[{"port":80,"nodePort":%d}]}`
	s.add("services/specs", serviceKind, "a", "", fmt.Sprintf(spec, 30001))
	o.Backup = s.save()
	s.deletePrefix("/k/persistentvolumeclaims/")
	began := s.revision()
	s.deletePrefix("/k/services/")
	s.add("services/specs", serviceKind, "a", "", fmt.Sprintf(spec, 30002))
	s.volume("old", retain, "Released", "data", "data")
	s.claim("data", "new", "")
	o.Against = s.save()

	result := extracted(t, o)
	if result.hasWork() {
		t.Errorf("got %s, want nothing to do", result.Text())
	}
	wantWarnings(t, result, "instead of old", "Service/a was created again", fmt.Sprintf("--deleted-at %d", began))
	o.DeletedAt = began
	wantText(t, extracted(t, o).Text(), "delete pvc data", "patch service a")
}

func TestPodsAreDeletedOnlyWhileTheyHoldTheReplacedClaim(t *testing.T) {
	t.Parallel()
	s, o := startShopWithClaim(t, retain)
	s.deleteNamespace()
	s.createNamespace()
	s.volume("old", retain, "Released", "data", "data")
	s.claim("data", "new", "")
	s.podWithClaim(ownedBy("Job", "import"))
	o.Against = s.save()

	result := extracted(t, o)
	wantWarnings(t, result, "Pod/db, which runs for Job")
	i := slices.IndexFunc(result.Commands, func(command string) bool { return strings.Contains(command, "delete pod") })
	for claim, want := range map[string]bool{"data/2027-01-01T00:00:00Z": true, "data/": false, "other/2027-01-01T00:00:00Z": false, "": false} {
		mock := fmt.Sprintf(`kubectl() { case $3 in get) echo %s;; delete) echo deleted;; esac; }; `, claim)
		out, err := exec.CommandContext(t.Context(), "sh", "-c", mock+result.Commands[i]).Output()
		if must(t, err); (len(out) > 0) != want {
			t.Errorf("with the claim %q: got %q, want a deletion: %t", claim, out, want)
		}
	}
}

func TestAJobThatTheDeletionEndedIsNotFinished(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	o := Options{Backup: s.save(), Namespace: "shop"}
	job := func(status string) {
		s.put("/k/jobs/shop/migrate", strings.Replace(inJSON("Job", "shop", "migrate", "", `,"spec":{},"status":`+status), "v1", "batch/v1", 1))
	}
	job(`{"active":1}`)
	s.put("/k/namespaces/shop", inJSON("Namespace", "", "shop", deleting, ""))
	job(`{"conditions":[{"type":"Failed","status":"True"}]}`)
	s.deleteNamespace()
	o.Against = s.save()
	wantText(t, extracted(t, o).Text(), "  1 Job.batch\n")
}

func TestTheOperatorChoosesAmongTheVolumesOfAClaim(t *testing.T) {
	t.Parallel()
	s, o := startShopWithClaim(t, retain)
	s.deleteNamespace()
	s.volume("old", retain, "Released", "data", "data")
	s.volume("later", retain, "Released", "data", "second")
	check := func() {
		s.compact()
		o.Against = s.save()
		result := extracted(t, o)
		beginning, _, _ := strings.Cut(result.Text(), "\n")
		wantText(t, beginning, "old in the backup, and later since")
		wantText(t, fmt.Sprint(result.Choices), "patch pv old", "patch pv later")
		wantNoText(t, fmt.Sprint(result.Commands), "patch pv", "delete")
	}
	check()
	s.createNamespace()
	s.claim("data", "new", "")
	check()
}

func TestAVolumeThatIsBeingDeletedIsNotPromised(t *testing.T) {
	t.Parallel()
	s, o := startShopWithClaim(t, "Delete")
	s.deleteNamespace()
	s.volume("old", "Delete", "Released", "data", "data")
	for _, o.Against = range []string{"", s.save()} {
		text := extracted(t, o).Text()
		wantText(t, text, "is losing its volume old", "a new volume, without its data", `"value":"Pending"}]' && kubectl replace --force`)
		wantNoText(t, text, "gets its volume")
	}
	s.createNamespace()
	s.claim("data", "new", "")
	o.Against = s.save()
	result := extracted(t, o)
	wantText(t, fmt.Sprint(result.Choices), "delete pvc data")
	wantNoText(t, fmt.Sprint(result.Commands), "delete")
}

func TestAnOwnedServiceIsNamed(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	s.add("configmaps", "ConfigMap", "owner", "", "")
	s.add("services/specs", serviceKind, "a", `,"ownerReferences":[{"apiVersion":"v1","kind":"ConfigMap","name":"owner","uid":"owner","controller":true}]`,
		`,"spec":{"clusterIP":"10.0.0.1"}`)
	wantWarnings(t, extracted(t, Options{Backup: s.save(), Namespace: "shop"}), "Service/a is left out", "cluster IP")
}

func TestManagersAreRestoredOnlyForWhatWasCreated(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	for _, name := range []string{"kept", "removed"} {
		s.add("configmaps", "ConfigMap", name, `,"managedFields":[{"manager":"git","operation":"Apply"}]`, "")
	}
	script, err := os.ReadFile(filepath.Join(extracted(t, Options{Backup: s.save(), Namespace: "shop"}).Written, managersFile))
	must(t, err)
	const mock = `kubectl() (IFS=" "; case "$*" in *" get "*) echo configmap/kept;; *removed*) return 1;; *) echo "$*";; esac)` + "\n"
	out, err := exec.CommandContext(t.Context(), "sh", "-c", mock+string(script)).Output()
	must(t, err)
	wantText(t, string(out), "patch", "kept")
}
