package diagnosis

import (
	"cmp"
	"compress/gzip"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/checkdoc"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

var update = flag.Bool("update", false, "rewrite causes.txt and setbacks.txt in testdata")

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
		if c == nil {
			s := StopOf(r.Evidence)
			g.Expect(s).NotTo(BeNil(), path)
			fmt.Fprintf(&got, "%s has no cause\n  stopped at [%s] %.70q\n  %.130q\n", filepath.Base(path), s.Place, s.Command, s.Output)
			continue
		}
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
	r.Evidence.FailureCalls = []harness.StepCall{{Program: "mv", Operands: []string{"a", "b"}, Action: harness.ActionMove}}
	g.Expect(Find(r.Evidence, r.Findings, nil)).To(BeNil())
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
	const stopsKubelet = "sudo systemctl stop kubelet"
	ev.Calls[0].Text, ev.Calls[0].Args, ev.Calls[0].Action = stopsKubelet, []string{"stop", "kubelet"}, harness.ActionStop
	ev.Effects = []harness.StepEffect{{Step: removal.Number, Host: "m1", Object: harness.ObjectData, Name: harness.DataDir, Change: harness.ChangeRemoved}}
	g.Expect(Find(ev, r.Findings, nil)).To(HaveField("ID", "data-not-removed"), "no etcd ran")

	ev.Starts = append(ev.Starts, harness.HostStart{Host: "m1", At: stop.At, EtcdStart: &harness.EtcdStart{Data: harness.OwnData, Unasked: true}})
	g.Expect(Find(ev, r.Findings, nil)).To(And(
		HaveField("ID", "started-during-restore"), HaveField("Text", HavePrefix("etcd on m1 was not stopped")), HaveField("Command", stopsKubelet),
	))
}

// script returns the evidence of a runbook whose steps each have one call, and fail.
func script(source string, calls ...harness.StepCall) *harness.Evidence {
	ev := &harness.Evidence{RunbookFile: harness.RunbookFile{Path: "r.sh"}}
	if source != "" {
		ev.RunbookFile.Sources = []harness.RunbookSource{{Name: "r.sh", Text: source}}
	}
	for i, c := range calls {
		c.Step = i + 1
		ev.Calls = append(ev.Calls, c)
		ev.Steps = append(ev.Steps, harness.StepRecord{
			Number: c.Step, Kind: harness.StepCommand, Outcome: harness.StepFailed, Place: c.Place, Output: harness.Output{ExitCode: 1},
		})
	}
	return ev
}

func TestARunbookDoesNotStopInAFunctionThatRetriesOrExits(t *testing.T) {
	const inFunction = "r.sh:2, called from r.sh:4"
	list := harness.StepCall{Place: inFunction, Program: "etcdctl", Subcommand: "member list", Action: harness.ActionQuery}
	other := harness.StepCall{Place: "r.sh:1, called from r.sh:4", Program: "mv", Action: harness.ActionMove}
	for name, c := range map[string]struct {
		ev   *harness.Evidence
		want int
	}{
		"it only repeats the command":     {script("", list, list), 4},
		"it does more":                    {script("", other, list, list), 2},
		"its caller has the command":      {script("retry() {\n\"$@\"\n}\nretry etcdctl \\\n member list\n", list), 4},
		"it has the command, and repeats": {script("await() {\netcdctl member list\n}\nawait\n", list, list), 2},
		"it only exits":                   {script(""), 4},
	} {
		c.ev.Procedure.Failure = &harness.StepFailure{Place: inFunction, Command: "return 1", ExitCode: 1}
		c.ev.FailureCalls = []harness.StepCall{{Program: "return", Action: harness.ActionExit}}
		NewWithT(t).Expect(StopOf(c.ev)).To(HaveField("Line", c.want), name)
	}
}

func TestTheSourceNamesTheCallerThatShDoesNot(t *testing.T) {
	remove := harness.StepCall{Place: "r.sh:1", Program: "etcdctl", Subcommand: "member remove", Action: harness.ActionChange}
	const helper = "ctl() { etcdctl \"$@\"; }\nctl member list\n"
	for source, want := range map[string]int{
		helper + "ctl member remove a\n":                      3,
		helper + "ctl member remove a\nctl member remove b\n": 1,
	} {
		ev := script(source, remove)
		ev.Procedure.Failure = &harness.StepFailure{Place: "r.sh:9", Command: "exit 1", ExitCode: 1}
		ev.FailureCalls = []harness.StepCall{{Program: "exit", Action: harness.ActionExit}}
		NewWithT(t).Expect(StopOf(ev)).To(HaveField("Line", want), source)
	}
}

func TestALineThatWasToMakeAMissingFileIsAtFault(t *testing.T) {
	const file = "/srv/new"
	call := func(place, program string, action harness.CallAction, args ...string) harness.StepCall {
		return harness.StepCall{Place: place, Program: program, Action: action, Args: args, Operands: args}
	}
	helper := call("r.sh:1", "unpack", harness.ActionChange, file)
	move := call("r.sh:2", "mv", harness.ActionMove, file, harness.DataDir)
	findings := []harness.Finding{{Check: "members-are", Kind: harness.Promise, Verdict: harness.Violated}}
	for name, c := range map[string]struct {
		calls  []harness.StepCall
		wentOn bool
		want   string
	}{
		"a move ends the runbook":     {[]harness.StepCall{helper, move}, false, "r.sh:1"},
		"the runbook goes on":         {[]harness.StepCall{helper, move}, true, "r.sh:1"},
		"a test ends the runbook":     {[]harness.StepCall{helper, call("r.sh:2", "test", harness.ActionIdle, "-d", file)}, false, "r.sh:1"},
		"no line names the file":      {[]harness.StepCall{call("r.sh:1", "unpack", harness.ActionChange), move}, false, ""},
		"a line has removed the file": {[]harness.StepCall{call("r.sh:1", "rm", harness.ActionRemove, file), move}, false, ""},
		"a harmless removal fails":    {[]harness.StepCall{helper, call("r.sh:2", "rm", harness.ActionRemove, file)}, true, ""},
	} {
		ev := script("", c.calls...)
		ev.Steps[0].Outcome, ev.Steps[1].Output.Stderr = harness.StepSucceeded, "cannot stat '/srv/new': No such file or directory"
		if ev.Procedure.Completed = c.wentOn; !c.wentOn {
			ev.Procedure.Failure = &harness.StepFailure{Step: 2, Place: "r.sh:2", ExitCode: 1}
		}
		NewWithT(t).Expect(cmp.Or(Find(ev, findings, nil), &Cause{}).Place).To(Equal(c.want), name)
	}
}

func TestAProgramThatMayOnlyReadAMissingFileIsNotAtFault(t *testing.T) {
	const file, missing = "/srv/new", "cannot open '/srv/new': No such file or directory"
	call := func(place, program string, action harness.CallAction, args ...string) harness.StepCall {
		return harness.StepCall{Place: place, Text: program, Program: program, Action: action, Args: args, Operands: args}
	}
	findings := []harness.Finding{{Check: "members-are", Kind: harness.Promise, Verdict: harness.Violated}}
	for secondPrinted, want := range map[string]string{missing: "r.sh:1", "": ""} {
		ev := script("",
			call("r.sh:1", "unpack", harness.ActionChange, file), call("r.sh:2", "verify", harness.ActionChange, file),
			call("r.sh:3", "mv", harness.ActionMove, file, harness.DataDir))
		ev.Steps[1].Output.Stderr, ev.Steps[2].Output.Stderr = secondPrinted, missing
		NewWithT(t).Expect(cmp.Or(Find(ev, findings, nil), &Cause{}).Place).To(Equal(want), "verify printed %q", secondPrinted)
	}
}

func TestAWaitForAHostDoesNotStopOnAnotherThatAnswered(t *testing.T) {
	ev := script("", harness.StepCall{Place: "r.sh:4", Host: "m2", Text: "true", Program: "true", Action: harness.ActionIdle})
	ev.Steps[0].Host, ev.Steps[0].Command, ev.Steps[0].Outcome = "m2", "true", harness.StepSucceeded
	ev.Procedure.TimedOut = true
	ev.Procedure.Failure = &harness.StepFailure{Step: 1, Host: "m2", Place: "r.sh:4", Command: "ssh $node true", Expanded: "ssh m3 true"}
	NewWithT(t).Expect(StopOf(ev)).To(Equal(&Stop{Command: "ssh m3 true", Place: "r.sh:4", File: "r.sh", Line: 4, TimedOut: true}))
}

func TestARemovalByAnotherIDGetsTheRealOne(t *testing.T) {
	g := NewWithT(t)
	r := read(g, "testdata/not-removed.json.gz")
	ev := r.Evidence
	removal := script("", harness.StepCall{Place: "r.sh:5", Subcommand: "member remove", Args: []string{"5a17"}, Action: harness.ActionChange})
	ev.Steps, ev.Calls, ev.FailureCalls = removal.Steps, removal.Calls, removal.Calls
	ev.Procedure.Failure = &harness.StepFailure{Step: 1, Place: "r.sh:5", ExitCode: 1, Output: "Error: etcdserver: member not found"}
	g.Expect(Find(ev, r.Findings, nil)).To(And(
		HaveField("Place", "r.sh:5"), HaveField("Remedy", ContainSubstring("the ID %x ", viewOf(ev.Before, "m3").MemberID)),
	))
}

func TestCausesDependOnCallsAndNotOnTheTextOfCommands(t *testing.T) {
	g := NewWithT(t)
	paths, _ := filepath.Glob("testdata/*.json.gz")
	for _, path := range paths {
		r := read(g, path)
		ev := r.Evidence
		want := cmp.Or(Find(ev, r.Findings, r.Changes), &Cause{})
		for i := range ev.Steps {
			ev.Steps[i].Name, ev.Steps[i].Command, ev.Steps[i].Expanded = "", "", ""
		}
		for _, calls := range [][]harness.StepCall{ev.Calls, ev.FailureCalls} {
			for i := range calls {
				calls[i].Text = ""
			}
		}
		if f := ev.Procedure.Failure; f != nil {
			f.Task, f.Command, f.Expanded = "", "", ""
		}
		got := cmp.Or(Find(ev, r.Findings, r.Changes), &Cause{})
		got.Command = want.Command
		g.Expect(got).To(Equal(want), path)
	}
}

func TestARemedyFitsTheQuorum(t *testing.T) {
	const restoreAll = "Restore on all members."
	for name, c := range map[string]struct {
		lost         []string
		restores     bool
		remedy, want string
	}{
		"a member is lost":          {[]string{"m3"}, false, replaceMember, "^Remove the old member"},
		"the quorum is lost":        {[]string{"m2", "m3"}, false, replaceMember, "^The quorum is lost"},
		"a restore did not help":    {[]string{"m2", "m3"}, true, replaceMember, "^$"},
		"a restore is needed":       {[]string{"m2", "m3"}, true, restoreAll, restoreAll},
		"a restore beside a quorum": {[]string{"m3"}, true, restoreAll, "^Do not restore .* Remove the old member"},
	} {
		ev := script("")
		if c.restores {
			ev = script("", harness.StepCall{Subcommand: "snapshot restore", Action: harness.ActionChange})
		}
		ev.BornHosts, ev.Faults = []string{"m1", "m2", "m3"}, []harness.FaultRecord{{Hosts: c.lost}}
		got := newDrill(ev, nil, nil).applicableRemedy(&mistake{remedy: c.remedy}, "every-member-serves")
		NewWithT(t).Expect(got).To(MatchRegexp(c.want), name)
	}
}

func TestNoMemberIsReplacedForAnExceededQuota(t *testing.T) {
	ev := script("", harness.StepCall{Subcommand: "snapshot restore", Action: harness.ActionChange})
	ev.BornHosts, ev.Faults = []string{"m1", "m2", "m3"}, []harness.FaultRecord{{Hosts: []string{"m1"}}}
	got := newDrill(ev, []harness.Finding{{Check: "space-freed"}}, nil).applicableRemedy(&mistake{}, "every-member-serves")
	NewWithT(t).Expect(got).To(HaveSuffix("have a quorum. Repair the fault in the running cluster."))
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

func TestEveryCauseHasItsOwnDescription(t *testing.T) {
	var described []string
	byMistake := map[string]string{}
	for _, c := range checkdoc.Causes() {
		if other, ok := byMistake[c.Mistake]; ok {
			t.Errorf("%s and %s are both described as %q", other, c.ID, c.Mistake)
		}
		byMistake[c.Mistake] = c.ID
		described = append(described, c.ID)
	}
	want := slices.Compact(slices.Sorted(slices.Values(lists.Map(table, func(r row) string { return r.id }))))
	NewWithT(t).Expect(described).To(ConsistOf(want), "the causes in ../checkdoc/causes.yaml")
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

func TestASoundEditAfterTheWrongOneIsNotBlamed(t *testing.T) {
	g := NewWithT(t)
	r := read(g, "testdata/datadir-not-mounted.json.gz")
	ev := r.Evidence
	edit := slices.IndexFunc(ev.Calls, func(c harness.StepCall) bool { return c.Action == harness.ActionEdit })
	sound := ev.Calls[edit]
	sound.Place, sound.Text = "node-restore.sh:99", "sed -i s/a/b/ /root/parked/etcd.yaml"
	sound.Args, sound.Operands = []string{"-i", "s/a/b/", "/root/parked/etcd.yaml"}, []string{"s/a/b/", "/root/parked/etcd.yaml"}
	ev.Calls = slices.Insert(ev.Calls, edit+1, sound)
	changed := last(ev.Effects, func(e harness.StepEffect) bool { return len(e.Added) > 0 })
	changed.Added = append(changed.Added, "path: /var/lib/etcd-from-backup")
	g.Expect(Find(ev, r.Findings, nil)).To(And(HaveField("Line", 14), HaveField("Remedy", ContainSubstring("mountPath"))))
}
