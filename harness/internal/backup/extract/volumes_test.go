package extract

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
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
	wantText(t, result.Choices[0].Purpose, "Pod/db (its Job import then fails")
	for claim, want := range map[string]bool{"data/2027-01-01T00:00:00Z": true, "data/": false, "other/2027-01-01T00:00:00Z": false, "": false} {
		mock := fmt.Sprintf(`kubectl() { case "$3 $4" in "get pvc") echo %s;; "get pod") echo newer;; "delete pod") echo "$6 $7";; esac; }; `, claim)
		out, err := exec.CommandContext(t.Context(), "sh", "-c", mock+result.Choices[0].Command).Output()
		if must(t, err); (string(out) == "db newer\n") != want || (!want && len(out) > 0) {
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
		wantText(t, text, "is losing its volume old", "a new volume, without its data", noVolume, `"value":"Pending"}]' && kubectl replace --force`)
		wantNoText(t, text, "gets its volume")
	}
	s.createNamespace()
	s.claim("data", "new", "")
	o.Against = s.save()
	result := extracted(t, o)
	wantText(t, fmt.Sprint(result.Choices), "delete pvc data")
	wantNoText(t, fmt.Sprint(result.Commands), "delete")
	wantText(t, result.Commands[0], "patch pv old", retain)
}

func TestAClaimWithoutACertainVolumeCannotBind(t *testing.T) {
	t.Parallel()
	s, o := startShopWithClaim(t, retain)
	s.deleteNamespace()
	s.put("/k/persistentvolumes/old", inJSON("PersistentVolume", "", "old", "", `,"spec":{},"status":{"phase":"Available"}`))
	for _, phase := range []string{"Released", "Bound", "Failed"} {
		s.volume("later", "Delete", phase, "data", "second")
		s.compact()
		o.Against = s.save()
		result := extracted(t, o)
		wantText(t, written(t, result, "09-persistentvolumeclaim.yaml"), "volumeName: "+noVolume)
		wantText(t, result.Commands[0], "patch pv later", retain)
		wantNoText(t, fmt.Sprint(result.Commands), "claimRef")
		for i, name := range []string{"old", "later"} {
			wantText(t, result.Choices[i].Purpose, "the volume "+name, "deletes the Pending claim")
			wantText(t, result.Choices[i].Command, noVolume, "patch pv "+name, "replace --force")
		}
	}
	s.deletePrefix("/k/persistentvolumes/old")
	o.Against = s.save()
	wantText(t, extracted(t, o).Text(), "old (now gone) in the backup, and later since")
}

func TestAnOptionalCommandSaysWhatItDeletes(t *testing.T) {
	t.Parallel()
	s, o := startShopWithClaim(t, "Delete")
	s.claim("logs", "old-logs", "")
	o.Backup = s.save()
	s.deleteNamespace()
	s.createNamespace()
	s.volume("old", "Delete", "Released", "data", "data")
	s.volume("old-logs", retain, "Released", "logs", "logs")
	s.claim("data", "new", "")
	s.claim("logs", "new-logs", "")
	s.add("pods", "Pod", "db", "", `,"spec":{"volumes":[{"persistentVolumeClaim":{"claimName":"data"}},{"persistentVolumeClaim":{"claimName":"logs"}}]}`)
	o.Against = s.save()

	result := extracted(t, o)
	wantText(t, result.Choices[0].Purpose, "pause GitOps", "deletes the claim, Pod/db", "keeps the volume new")
	wantNoText(t, fmt.Sprint(result.Commands), "delete")
}

func TestWhatStaysAsItWasCreatedAgainIsNamed(t *testing.T) {
	t.Parallel()
	s, o := startShopWithClaim(t, retain)
	const owner = `,"ownerReferences":[{"apiVersion":"v1","kind":"ConfigMap","name":"owner","uid":"owner","controller":true}]`
	s.add("services/specs", serviceKind, "a", owner, `,"spec":{"clusterIP":"10.0.0.1"}`)
	o.Backup = s.save()
	s.deletePrefix("/k/persistentvolumeclaims/")
	s.deletePrefix("/k/services/")
	s.claim("data", "", "")
	s.add("services/specs", serviceKind, "a", owner, `,"spec":{"clusterIP":"10.0.0.2"}`)
	o.Against = s.save()
	wantWarnings(t, extracted(t, o), "with no volume instead of old", "Service/a was created again by its controller")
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

func TestAVolumeThatTheOperatorHasChosenStays(t *testing.T) {
	t.Parallel()
	s, o := startShopWithClaim(t, retain)
	s.deleteNamespace()
	s.volume("old", retain, "Released", "data", "data")
	s.volume("later", retain, "Released", "data", "second")
	s.createNamespace()
	s.claim("data", "later", "")
	s.volume("later", retain, "Bound", "data", "data")
	s.compact()
	o.Against = s.save()

	result := extracted(t, o)
	wantNoText(t, fmt.Sprint(result.Commands), "patch pv", "delete")
	wantText(t, fmt.Sprint(result.Choices), "patch pv old")
	wantNoText(t, fmt.Sprint(result.Choices), "patch pv later")
}

func TestAClaimIsDeletedOnlyAfterItsVolumeIsRetained(t *testing.T) {
	t.Parallel()
	s, o := startShopWithClaim(t, retain)
	s.deleteNamespace()
	s.createNamespace()
	s.volume("old", retain, "Released", "data", "data")
	s.claim("data", "new", "")
	s.volume("new", "Delete", "Available", "data", "") // it may be bound before the commands run
	o.Against = s.save()

	deletion := extracted(t, o).Choices[0].Command
	wantText(t, deletion, "delete pvc")
	before, _, _ := strings.Cut(deletion, "delete pvc")
	wantText(t, before, "patch pv new", retain)
}
