package diagnosis

import (
	"compress/gzip"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

var update = flag.Bool("update", false, "rewrite testdata/causes.txt")

// recorded is a real drill with one mistake, after which its file is named.
type recorded struct {
	Evidence *harness.Evidence
	Findings []harness.Finding
	Changes  []harness.Change
}

func read(g Gomega, path string) (r recorded) {
	file, err := os.Open(path)
	g.Expect(err).NotTo(HaveOccurred())
	defer file.Close()
	text, err := gzip.NewReader(file)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(json.NewDecoder(text).Decode(&r)).To(Succeed())
	return r
}

func TestRecordedMistakesGetTheirCauseAndLine(t *testing.T) {
	g := NewWithT(t)
	paths, _ := filepath.Glob("testdata/*.json.gz")
	var got strings.Builder
	for _, path := range paths {
		r := read(g, path)
		c := Find(r.Evidence, r.Findings, r.Changes)
		g.Expect(c).NotTo(BeNil(), path)
		fmt.Fprintf(&got, "%s: %s\n  %s\n  [%s] %.70q\n  %s\n", filepath.Base(path), c.ID, c.Text, c.Place, c.Command, c.Remedy)
	}
	if *update {
		g.Expect(os.WriteFile("testdata/causes.txt", []byte(got.String()), 0o644)).To(Succeed())
	}
	want, err := os.ReadFile("testdata/causes.txt")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(got.String()).To(Equal(string(want)))
}

func TestStepsAfterATypoAreNotBlamed(t *testing.T) {
	g := NewWithT(t)
	r := read(g, "testdata/manifest-parked.json.gz")
	r.Evidence.Procedure.Failure = &harness.StepFailure{Command: "mv a b", ExitCode: 1, Output: "mv: cannot stat 'a': No such file or directory"}
	g.Expect(Find(r.Evidence, r.Findings, nil)).To(HaveField("ID", "command-failed"))
}

func TestARestoreMustNameASeparateWriteAheadLog(t *testing.T) {
	g := NewWithT(t)
	for walDir, want := range map[string]string{"/srv/wal": "wal-not-restored", "/var/lib/etcd/member/wal": "restored-elsewhere"} {
		r := read(g, "testdata/data-dir-typo.json.gz")
		r.Evidence.Settings.After.Members = map[string][]string{"m1": {"data-dir=/var/lib/etcd-restored", "wal-dir=" + walDir}}
		g.Expect(Find(r.Evidence, r.Findings, nil)).To(HaveField("ID", want))
	}
}

func TestAnEtcdThatRefillsTheDirectoryIsTheCauseAndNotTheRemoval(t *testing.T) {
	g := NewWithT(t)
	r := read(g, "testdata/glob.json.gz")
	ev := r.Evidence
	stop, removal := &ev.Steps[0], ev.Steps[1]
	stop.Command = "sudo systemctl stop kubelet"
	ev.Effects = []harness.StepEffect{{Step: removal.Number, Host: "m1", Object: harness.ObjectData, Name: harness.DataDir, Change: harness.ChangeRemoved}}
	g.Expect(Find(ev, r.Findings, nil)).To(HaveField("ID", "data-not-removed"), "no etcd ran")

	ev.Starts = append(ev.Starts, harness.HostStart{Host: "m1", At: stop.At, EtcdStart: &harness.EtcdStart{Data: harness.OwnData, Unasked: true}})
	g.Expect(Find(ev, r.Findings, nil)).To(And(
		HaveField("ID", "started-during-restore"), HaveField("Text", HavePrefix("Nothing stopped etcd on m1")), HaveField("Command", stop.Command),
	))
}

func TestAFunctionThatOnlyRetriesIsNotBlamed(t *testing.T) {
	const inFunction = "r.sh:5, called from r.sh:11"
	findings := []harness.Finding{{Check: "procedure-completed", Kind: harness.Promise, Verdict: harness.Violated}}
	for want, places := range map[int][]string{
		11: {inFunction, inFunction},
		5:  {"r.sh:4, called from r.sh:11", inFunction, inFunction},
	} {
		ev := &harness.Evidence{RunbookFile: harness.RunbookFile{Path: "r.sh"}}
		ev.Procedure.Failure = &harness.StepFailure{Place: inFunction, Command: "return 1", ExitCode: 1}
		for i, place := range places {
			failed := harness.Output{ExitCode: 1, Stderr: "Error: context deadline exceeded"}
			ev.Steps = append(ev.Steps, harness.StepRecord{Number: i + 1, By: "runbook", Place: place, Command: "etcdctl member list", Output: failed})
		}
		NewWithT(t).Expect(Find(ev, findings, nil)).To(HaveField("Line", want), "%q", places)
	}
}

// Evidence of older versions lacks many fields.
func TestNoDiagnosisPanicsOnOtherEvidence(t *testing.T) {
	paths, _ := filepath.Glob("testdata/*.json.gz")
	all := []*harness.Evidence{{}}
	for _, path := range paths {
		ev := read(NewWithT(t), path).Evidence
		all = append(all, ev, &harness.Evidence{Hosts: ev.Hosts, After: ev.After, Starts: ev.Starts, Procedure: ev.Procedure})
	}
	for _, ev := range all {
		for _, r := range table {
			finding := harness.Finding{Check: strings.Fields(r.checks)[0], Kind: harness.Promise, Verdict: harness.Violated}
			r.find(newDrill(ev, []harness.Finding{finding}, nil))
		}
	}
}

func TestManualNamesEveryDiagnosis(t *testing.T) {
	page, err := os.ReadFile("../../causes.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range table {
		if !strings.Contains(string(page), "`"+r.id+"`") {
			t.Errorf("causes.md does not name %s", r.id)
		}
	}
}

func TestASecondForcedStartShowsAFlagThatWasLeft(t *testing.T) {
	g := NewWithT(t)
	r := read(g, "testdata/force-drop-in.json.gz")
	ev := r.Evidence
	ev.Settings.Restarted.Members = nil
	ev.Effects = []harness.StepEffect{{Change: harness.ChangeAdded, At: ev.Marks[harness.Redundant]}}
	for _, at := range []harness.Mark{harness.HistoryReplaced, harness.ProcedureEnded} {
		ev.Starts = append(ev.Starts, harness.HostStart{Host: "m1", At: ev.Marks[at], EtcdStart: &harness.EtcdStart{Data: harness.OwnData, Forced: true}})
	}
	g.Expect(Find(ev, r.Findings, nil)).To(HaveField("ID", "force-new-cluster-left"))
}
