package cli

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// newReleasedExampleApp is an app in the directory that `firedrill init` of 38d1313f wrote, with `rate: 40` added to the plan. That
// release then ran `test --only data-lost` and `rehearse`. The output of its status lies next to the directory.
func newReleasedExampleApp(t *testing.T) *planApp {
	released := releasedResults(t)
	p := newPlanApp(t)
	p.rejudge = drill.Rejudge
	p.clock = func() time.Time { return time.Date(2027, time.January, 8, 10, 2, 48, 102496505, time.UTC) } // as in that status
	t.Chdir(filepath.Join(released, "results", "plan-example"))

	for name, run := range map[string]string{
		"real-example-first":  "20270108-095729-data-lost-803567c9",
		"real-example-second": "20270108-095955-data-lost-3a4cffb3",
	} {
		if err := os.Rename(filepath.Join(released, "drills", name), filepath.Join(defaultRunsDir, run)); err != nil {
			t.Fatal(err)
		}
	}
	return p
}

func TestReleasedExampleKeepsItsStatus(t *testing.T) {
	needs.Declare(t, needs.CPU)
	p := newReleasedExampleApp(t)
	for _, removed := range []string{"", "strict: true", "- lease-terms-kept"} {
		p.edit(removed, "")
		p.call("status --json", exitInconclusive)
		expectKept(t, "../status-example.json", json.RawMessage(p.stdout.Bytes()), noSentences)
	}
}

// newUpgradedApp is newReleasedExampleApp after the upgrade steps of the changelog. The team has edited its workflow.
func newUpgradedApp(t *testing.T) *planApp {
	changelog := fileText(t, "../../cmd/firedrill/manual/changelog.md")
	quoted := func(text string) string {
		t.Helper()
		expectTexts(t, changelog, "`"+text+"`")
		return text
	}
	p := newReleasedExampleApp(t)
	p.editFile(planWorkflow, "timeout-minutes: 60", "timeout-minutes: 90")

	p.call(strings.TrimPrefix(quoted("firedrill runbook update"), "firedrill "), exitViolated, planWorkflow+".new")
	p.editFile(planWorkflow, quoted(`go-version: "1.26"`), quoted(`go-version: "1.27"`))
	return p
}

func TestUpgradeStepsGiveAReleasedPlanTodaysFiles(t *testing.T) {
	module := fileText(t, "../../go.mod")
	p := newUpgradedApp(t)
	_, version, _ := strings.Cut(fileText(t, planWorkflow), `go-version: "`)
	version, _, _ = strings.Cut(version, `"`)
	expectTexts(t, module, "go "+version)
	expectTexts(t, fileText(t, planWorkflow), "timeout-minutes: 90")

	p.git("init", "-q")
	p.expectUnconverted(p.cloneWithCRLF(), "runbooks", "cluster")
}

func TestUpgradeStepsLetTheDrillOfAReleasedPlanPass(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	env := append(os.Environ(), "FIREDRILL_BASE_IMAGE="+debian.BaseImage(t))
	newUpgradedApp(t)

	writeInput(t, "summary.md", "") // as GitHub provides it
	test := exec.CommandContext(t.Context(), "firedrill", "test", "--only", "data-lost", "--twice=false",
		"--markdown", "summary.md", "--junit", "firedrill.xml", "--html", "firedrill.html")
	test.Env = env
	if out, err := test.CombinedOutput(); err != nil {
		t.Fatalf("firedrill test ended with %v, want the drill to hold:\n%s", err, out)
	}
	expectTexts(t, strings.ToLower(fileText(t, "summary.md")), "data-lost", "passed")
}
