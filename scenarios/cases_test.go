package scenarios_test

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// drillCase is one drill and its expected result. It is judged from its recording, unless liveCases names it.
type drillCase struct {
	kind, name string
	scenario   harness.Scenario
	// on are the hosts on which `make soak` runs it. It is recorded on the first.
	on []place
	// run runs the drill.
	run func(SpecContext, place) reports.Report
	// expect has the assertions, for a live drill and for a recording. It reads only the report and the evidence.
	expect func(reports.Report)
	// decorators are added to the live spec.
	decorators []any
}

// allCases returns the table of all cases.
var allCases = sync.OnceValue(func() []drillCase {
	return slices.Concat(
		scenarioCases(), refusalCases(), oneMemberCases(), upgradeCases(), controlCases(), doctoredCases(),
		runbookCases(), slipCases(), disasterCases(), gameDayCases(), complicationCases(), interruptionCases(),
		teamRunbookCases(), debriefCases(),
		ageCases(), applicationCases(), twiceCases(), luckCases(), victimCases(), lostHostCases(), totalLossCases(), scheduleCases(),
		addressCases(), certificateCases(), strangerCases(), deletionCases(), diskFullCases(), dockerCases(),
		bootCases(), quotaCases(), unstartableCases(), blameCases(), wordingCases(), shownCases(),
		casesOf(realDrills...), clusterCases(), oneNodeCases(), installerCases(), kubeletCases(), pageCases(), projectCases(),
		safetyCases(), lackCases(), starvationCases(), backupJobCases(), cronJobCases(), otherEtcdCases(), mistakeCases(), lineAtFaultCases(), kubernetesCases(), nodeCases(),
		mountCases(), limitationCases(),
	)
})

var notInID = regexp.MustCompile(`[^a-z0-9]+`)

// id names the case in liveCases. It is also a label of its specs, and the name of its recording.
func (c drillCase) id() string {
	return c.kind + "." + strings.Trim(notInID.ReplaceAllString(strings.ToLower(c.name), "-"), "-")
}

// verify makes all assertions of the case.
func (c drillCase) verify(report reports.Report) {
	c.expect(report)
	expectCause(c.name, report)
	expectHelpfulRemedy(report)
	expectNoContradiction(report)
	expectRestoredBackup(report)
}

// expectRestoredBackup holds that `firedrill status` can compare each recovery from the loss of all data with production.
func expectRestoredBackup(r reports.Report) {
	if r.Scenario != "data-lost" || r.Verdict != harness.Held || r.Complication != nil {
		return
	}
	Expect(r.Restored).NotTo(BeNil(), "the restored backup")
	Expect(r.Restored.Packed).NotTo(BeEmpty(), "the packing of the restored backup")
	Expect(r.Restored.PeerURLs).NotTo(BeEmpty(), "the peer URLs of the restored backup")
}

// expecting returns the case with other assertions.
func (c drillCase) expecting(expect func(reports.Report)) drillCase {
	c.expect = expect
	return c
}

func TestCasesHaveDistinctNames(t *testing.T) {
	seen := map[string]bool{}
	for _, c := range allCases() {
		if seen[c.id()] {
			t.Errorf("two cases are named %s", c.id())
		}
		seen[c.id()] = true
	}
}
