package cli

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/scenarios"
)

// withDisasters runs a command line with drills that hold at once.
func withDisasters(t *testing.T, line string) (*testApp, int) {
	s := newTestApp(t)
	s.disasters = scenarios.Disasters()
	return s, s.execute(t.Context(), strings.Fields(line)...)
}

// enterExample changes to a new directory with the files of firedrill init.
func enterExample(t *testing.T) {
	t.Chdir(t.TempDir())
	writeExample(t)
}

// example has the result of readExample, because init takes longer than most tests.
var example fstest.MapFS

// writeExample adds the files of firedrill init, with short runbooks, to the working directory.
func writeExample(t *testing.T) {
	t.Helper()
	dir, err := os.Getwd()
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	if example == nil {
		example = readExample(t)
		t.Chdir(dir)
	}
	NewWithT(t).Expect(os.CopyFS(dir, example)).To(Succeed())
}

// readExample runs init in a new working directory, and returns its files.
func readExample(t *testing.T) fstest.MapFS {
	t.Chdir(t.TempDir())
	s, code := withDisasters(t, "init")
	NewWithT(t).Expect(code).To(Equal(exitHeld), "init: %s", &s.stderr)
	shortenRunbooks(t)

	files := fstest.MapFS{}
	NewWithT(t).Expect(filepath.Walk(".", func(name string, info fs.FileInfo, err error) error {
		if err == nil && !info.IsDir() {
			files[name] = &fstest.MapFile{Data: []byte(fileText(t, name)), Mode: info.Mode()}
		}
		return err
	})).To(Succeed())
	return files
}

// shortenRunbooks replaces the example's runbooks with scripts of one command, because each validation of a drill reads them.
func shortenRunbooks(t *testing.T) {
	if err := os.RemoveAll("runbooks"); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"restore.sh", "rebuild.sh", "replace-member.sh", "free-quota.sh"} {
		writeInput(t, "runbooks/"+name, "#!/bin/bash\nssh m1 etcdctl member list\n")
	}
}

// drillsOfPlan returns the flags of each drill of a plan, or the error.
func drillsOfPlan(t *testing.T, plan, flags string) (text string) {
	t.Helper()
	if err := os.WriteFile("runbooks/plan.yaml", []byte(plan), 0o600); err != nil {
		t.Fatal(err)
	}
	s, code := withDisasters(t, "test --plan runbooks/plan.yaml "+flags)
	if code != exitHeld {
		return fmt.Sprintf("exit %d after %d drills: %s", code, len(s.options), s.stderr.String())
	}
	for _, o := range s.options {
		text += fmt.Sprintln(o.Batch.Scenario(o.Batch.Drill), strings.Join(o.Flags[4:], " ")) // without the runtime and the seed
	}
	return text
}

const samplePlan = `cluster: ../cluster
rate: 50
disasters:
  quorum-lost: &restore
    runbook: restore.sh
    input: [yes, 007]
  data-lost:
    <<: *restore
    input: no
    rate: 60
    complication: backup-missing
`

func TestAPlanGivesTheSameDrillsAsPeopleSaveIt(t *testing.T) {
	enterExample(t)
	const want = `quorum-lost --cluster ./cluster --input yes --input 007 --rate 50 --runbook runbooks/restore.sh --strict=true
data-lost --cluster ./cluster --input no --rate 60 --runbook runbooks/restore.sh --strict=true
data-lost --cluster ./cluster --input no --rate 60 --runbook runbooks/restore.sh --strict=true --complication backup-missing
`
	for name, plan := range map[string]string{
		"plain":           samplePlan,
		"CRLF and BOM":    "\ufeff" + strings.ReplaceAll(samplePlan, "\n", "\r\n"),
		"quoted number":   strings.Replace(samplePlan, "50", `"50"`, 1),
		"tab after a key": strings.ReplaceAll(samplePlan, "rate: ", "rate:\t"),
	} {
		if got := drillsOfPlan(t, plan, ""); got != want {
			t.Errorf("%s: got\n%swant\n%s", name, got, want)
		}
	}
	if got := drillsOfPlan(t, samplePlan, "data-lost --cluster kubeadm --shard 1/2"); !regexp.MustCompile(`^data-lost --cluster kubeadm .*restore.sh --strict=true\n$`).MatchString(got) {
		t.Errorf("got %s, want only the plain drill of data-lost, on kubeadm", got)
	}
}

func TestAVariableWinsOverThePlan(t *testing.T) {
	enterExample(t)
	t.Setenv("FIREDRILL_RTO", "7s")
	t.Setenv("FIREDRILL_RATE", "70")
	if got := drillsOfPlan(t, samplePlan, ""); strings.Count(got, "--rate 70 --rto 7s") != 3 {
		t.Errorf("got %s, want both variables in all three drills", got)
	}
}

func TestTheVariablesOfAPlanAndOfTheCommandLineAddUp(t *testing.T) {
	enterExample(t)
	plan := strings.NewReplacer("rate: 50", "env: TOP=1", "rate: 60", "env: [OWN=2]").Replace(samplePlan)
	if got, want := drillsOfPlan(t, plan, "data-lost --env TYPED=3"), "--env 'TOP=1' --env 'OWN=2' --env 'TYPED=3' "; !strings.Contains(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAWrongPlanStartsNothingAndNamesItsLine(t *testing.T) {
	enterExample(t)
	for _, c := range []struct{ old, wrong, want string }{
		{"    rate: 60", "\trate: 60", "line 10 is indented with a tab"},
		{"rate: 60", "rat: 60", "line 10: there is no key \"rat\"\nhint: did you mean rate?"},
		{"rate: 60", "max-outage: 60", "line 10: invalid argument"},
		{"rate: 60", "max-outage:", "line 10: the value of rto is empty"},
		{"rate: 60", "max-outage: 0s", "line 10 (data-lost): --rto must be positive"},
		{"rate: 60", "image: etcd", "line 10: image applies to all disasters"},
		{"rate: 60", "set: {A: b}", "line 10: set must be a value or a list"},
		{"rate: 60", "runbook: absent.sh", "line 10 (data-lost): "},
		{"rate: 60", "expect-loss: Snapshot\n    within: -1s", "line 10 (data-lost): "},
		{"rate: 60", "on: m9", "line 10 (data-lost): "},
		{"rate: 60", "members: 5", "line 10 (data-lost): "},
		{"rate: 60", "victim: m9", "line 10 (data-lost): "},
		{"rate: 60", "etcd-arg: --snapshot-count=5", "line 10 (data-lost): "},
		{"rate: 60", "env: 1", "line 10 (data-lost): "},
		{"rate: 60", "project-root: absent", "line 10 (data-lost): "},
		{"rate: 60", "section: Restore", "line 10 (data-lost): "},
		{"rate: 60", "set: A", "line 10 (data-lost): "},
		{"rate: 60", "within: -1s", "line 10 (data-lost): "},
		{"rate: 60", "value-size: 2", "line 10 (data-lost): "},
		{"rate: 60", "preload-from: absent.db", "line 10 (data-lost): "},
		{"rate: 60", "expect-members: m9", "line 10 (data-lost): "},
		{"rate: 60", "expect-cluster-id: old", "line 10 (data-lost): "},
		{"rate: 60", "expect-setting: =1", "line 10 (data-lost): "},
		{"rate: 50", "etcd-version: 3", "line 2 (quorum-lost): "},
		{"rate: 50", "kubernetes: true", "line 2 (quorum-lost): "},
		{"rate: 50", "kubernetes-version: 1.34.1", "line 2 (quorum-lost): "},
		{"rate: 50", "image: etcd\netcd-bin: bin", "line 2 (quorum-lost): "},
		{"rate: 50", "writers: -1", "line 2 (quorum-lost): "},
		{"rate: 50", "strict: perhaps", "line 2: strict cannot be \"perhaps\"\nhint: use true or false"},
		{"rate: 50", "accept-hazard:\n- caches-fresh\n- backup-spread", "line 4: there is no hazard \"backup-spread\"\nhint: did you mean backups-spread?"},
		{"rate: 60", "accept-hazard: nothing-lost", "line 10: there is no hazard \"nothing-lost\""},
		{"rate: 50", "on: each", "line 2: on must be set per disaster"},
		{"data-lost", "data-loss", "line 7: there is no disaster"},
		{"<<: *restore", "", "line 7: data-lost has no runbook"},
		{"backup-missing", "", "line 11: the value of complication is empty"},
		{"../cluster", "../kubeadm", "line 1 (quorum-lost): the scenario cannot run with these options: quorum-lost: the cluster"},
		{"backup-missing", "rain", "line 11 (data-lost): --complication"},
		{"cluster: ../cluster", "", "the plan does not specify a cluster"},
		{samplePlan, "", "lists no disasters"},
	} {
		got := drillsOfPlan(t, strings.Replace(samplePlan, c.old, c.wrong, 1), "")
		if !strings.HasPrefix(got, "exit 3 after 0 drills") || !strings.Contains(got, c.want) {
			t.Errorf("%q: got %s, want a refusal with %q", c.wrong, got, c.want)
		}
	}
}

func TestTheExampleIsNotOverwritten(t *testing.T) {
	enterExample(t)
	if s, code := withDisasters(t, "init"); code != exitBroke || !strings.Contains(s.stderr.String(), "nothing was written") {
		t.Errorf("a second init: exit %d, %s", code, s.stderr.String())
	}
}

func TestKeepTakesTheFirstDrillOfOneDisaster(t *testing.T) {
	enterExample(t)
	expectTexts(t, drillsOfPlan(t, samplePlan, "--keep"), "exit 3 after 0 drills", "firedrill test quorum-lost --keep")
	s := newTestApp(t)
	s.disasters = scenarios.Disasters()
	s.during = func(context.Context) { panic("the drill would wait for Ctrl-C") }
	s.execute(t.Context(), "test", "data-lost", "--plan", "runbooks/plan.yaml", "--keep")
	if len(s.options) != 1 || !s.options[0].Keep || s.options[0].Complication != "" {
		t.Errorf("got the drills %+v, want one without a complication that is kept", s.options)
	}
	expectTexts(t, s.stderr.String(), "only the first of the 2 drills of data-lost")
}
