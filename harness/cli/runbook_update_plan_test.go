package cli

import (
	"os"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
)

const (
	outagePage   = "runbooks/README.md"
	planWorkflow = ".github/workflows/firedrill.yml"
	planSchema   = "firedrill.schema.json"
)

func (p *planApp) editFile(file, old, text string) {
	p.t.Helper()
	content := fileText(p.t, file)
	if !strings.Contains(content, old) {
		p.t.Fatalf("got no %q in %s", old, file)
	}
	writeInput(p.t, file, strings.Replace(content, old, text, 1))
}

func (p *planApp) expectNoLeftovers() {
	p.t.Helper()
	for _, file := range []string{outagePage, planWorkflow, planSchema} {
		isNeeded := exists(file+".old") && strings.Contains(fileText(p.t, file+".old"), "\ninstall_backup ")
		if exists(file+".new") || (exists(file+".old") && !isNeeded) {
			p.t.Errorf("got a copy of %s, want none", file)
		}
	}
}

func TestStatusProposesTheUpdateBeforeTheDrills(t *testing.T) {
	needs.Declare(t, needs.CPU)
	p := newReleasedBackupApp(t)
	p.call("status", exitInconclusive, "next: firedrill runbook update")
	p.call("runbook update", exitHeld)
	p.call("status", exitInconclusive, "next: firedrill test")
}

func TestUpdateRenewsEveryGeneratedFile(t *testing.T) {
	needs.Declare(t, needs.CPU)
	for name, newApp := range map[string]func(*testing.T) *planApp{
		"8eb1ec5": newReleasedPlanApp, "34ccbfc": newReleasedImportApp, "2a8ddb1": newReleasedBackupApp,
	} {
		t.Run(name, func(t *testing.T) {
			p := newApp(t)
			plan := fileText(t, planfile.Name)
			p.call("runbook update", exitHeld, "updated "+planWorkflow, "updated "+planSchema, outagePage)
			expectTexts(t, fileText(t, planWorkflow), "-path '*/backups/*'")
			expectTexts(t, fileText(t, planSchema), "how long a rehearsal counts")
			expectTexts(t, fileText(t, outagePage), "./restore.sh --check", "FILL IN")
			p.same("the page names free-quota.sh", strings.Contains(fileText(t, outagePage), "free-quota.sh") == exists("runbooks/free-quota.sh"), "true")
			p.same("the plan", fileText(t, planfile.Name), plan)
			p.expectNoLeftovers()
			p.call("runbook update", exitHeld, "up to date")
		})
	}
}

func TestANewPlanNeedsNoUpdate(t *testing.T) {
	p := newPlanApp(t)
	p.ignoreInGit("")
	p.call("cluster new ops/etcd/nodes", exitHeld)
	p.call("init ops/etcd --cluster ops/etcd/nodes", exitHeld)
	p.editFile("ops/etcd/"+outagePage, "**FILL IN, with who has access**", "the safe")
	p.editFile("ops/etcd/"+outagePage, "\n## ", "\nCall the database team first.\n\n## ")
	p.editFile(".github/workflows/firedrill-ops-etcd.yml", "ubuntu-24.04", "self-hosted")
	p.call("runbook update --plan ops/etcd/firedrill.yaml", exitHeld, "up to date", "kept your edits of ops/etcd/"+outagePage,
		"kept your edits of .github/workflows/firedrill-ops-etcd.yml")
	p.expectNoText("a new plan")
}

func TestUpdateKeepsTheAnswersOfTheOutagePage(t *testing.T) {
	needs.Declare(t, needs.CPU)
	const answer = "the safe ($1, \\n)\n  - ask the on-call lead\n"
	p := newReleasedBackupApp(t)
	p.editFile(outagePage, "**FILL IN, with who has access**\n", answer)
	writeInput(t, outagePage, strings.ReplaceAll(fileText(t, outagePage), "\n", "\r\n"))
	p.call("runbook update", exitHeld, "updated "+outagePage, outagePage+".old")
	expectTexts(t, fileText(t, outagePage+".old"), "install_backup m1 m1")
	if page := fileText(t, outagePage); !strings.Contains(page, "kept at: "+answer) || strings.Contains(page, "install_backup") {
		t.Errorf("got this page, want today's with the answer:\n%s", page)
	}
	p.expectNoLeftovers()
	p.call("runbook update", exitHeld, "up to date")
}

func TestUpdateKeepsEditedFiles(t *testing.T) {
	needs.Declare(t, needs.CPU)
	for _, c := range []struct {
		name            string
		newApp          func(*testing.T) *planApp
		file, old, text string
		want            string
	}{
		{"a paragraph", newReleasedBackupApp, outagePage, "\n## ", "\nCall the database team first.\n\n## ", "it has edits"},
		{"a jump host", newReleasedBackupApp, outagePage, "install_backup m1 m1", "install_backup m1 -J bastion m1", "it has edits"},
		{"an older Go", newReleasedBackupApp, planWorkflow, "ubuntu-24.04", "self-hosted", "it has edits"},
		{"a runner", newReleasedImportApp, planWorkflow, "ubuntu-24.04", "self-hosted", "archives the drills' backups"},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := c.newApp(t)
			p.editFile(c.file, c.old, c.text)
			edited := fileText(t, c.file)
			p.call("runbook update", exitViolated, c.file+".new", c.want)
			p.same("the edited file", fileText(t, c.file), edited)

			writeInput(t, c.file, fileText(t, c.file+".new")+"\n# merged\n")
			p.call("runbook update", exitHeld, "kept your edits of "+c.file)
		})
	}
}

func TestUpdateLeavesTheUsersOwnFilesAlone(t *testing.T) {
	p := newReleasedBackupApp(t)
	writeInput(t, outagePage, "# Our runbooks\n")
	p.editFile(planSchema, `"title"`, `"x-owner": "sre", "title"`)
	p.call("runbook update", exitHeld, outagePage+" is your own page", planSchema+".old")
	p.same("the page", fileText(t, outagePage), "# Our runbooks\n")
	expectTexts(t, fileText(t, planSchema+".old"), "x-owner")

	if err := os.RemoveAll(".github"); err != nil {
		t.Fatal(err)
	}
	p.call("runbook update", exitHeld, planWorkflow+" does not exist")
	p.same("whether there is a workflow", exists(".github"), "false")
}

func TestUpdateRenewsTheWorkflowOfAPlanWithoutStarters(t *testing.T) {
	p := newReleasedImportApp(t)
	shortenRunbooks(t)
	p.call("runbook update", exitHeld, "updated "+planWorkflow)
	p.same("whether there is a page", exists(outagePage), "false")
}

func TestAReleasedPlanGetsTheBackupJobAndTheNewDrills(t *testing.T) {
	needs.Declare(t, needs.CPU)
	const addJob = "runbook update runbooks/install-backup.sh"
	p := newReleasedPlanApp(t)
	p.call(addJob, exitBroke, "run `firedrill runbook update` first")
	p.call("runbook update", exitHeld, "firedrill "+addJob, "a new plan also has these drills", "quota-exceeded", "member-lost, new replacement")
	p.editFile(outagePage, "The backups are at: **FILL IN**", "The backups are at: the tape library")

	// The page of a plan with the job has no place for that answer.
	p.call(addJob, exitViolated, "Your nodes do NOT have it yet", "runbooks/install-backup.sh ./cluster", "quorum-lost (every host is lost)", outagePage+".new")
	expectTexts(t, fileText(t, outagePage), "the tape library")
	expectTexts(t, fileText(t, "cluster/cluster.yaml"), "starter: true")
	expectTexts(t, fileText(t, "runbooks/backup.conf"), "destination=")
	expectTexts(t, fileText(t, "runbooks/install-backup.sh"), "lib/load.bash")

	// The printed entries take the place of the plan's.
	_, entries, _ := strings.Cut(p.stderr.String(), "\ndisasters:\n")
	entries, _, _ = strings.Cut(entries, "\n\nreview")
	top, _, _ := strings.Cut(fileText(t, planfile.Name), "\ndisasters:\n")
	restore := "  data-lost: {runbook: runbooks/restore.sh, twice: true, complication: all}\n"
	writeInput(t, planfile.Name, top+"\ndisasters:\n"+restore+entries+"\n")
	if err := os.Rename(outagePage+".new", outagePage); err != nil {
		t.Fatal(err)
	}
	p.call("runbook update", exitHeld, "created runbooks/free-quota.sh", "runbooks/backup.conf is not filled in")
	p.expectNoText("quota-exceeded")
	p.expectNoText("quorum-lost")
	p.call("status", exitInconclusive, "quorum-lost (every host is lost)", "quota-exceeded")
}
