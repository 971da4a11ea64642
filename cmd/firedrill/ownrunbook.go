package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/runbookscan"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/operator"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// ownRunbook is the user's runbook and its expected result.
type ownRunbook struct {
	path    string
	unsafe  bool // run it although it acts outside the drill
	members string
	expect  check.Expectation
}

func (r *ownRunbook) flags(f *pflag.FlagSet) {
	f.StringVar(&r.path, "runbook", "", "recover with this executable `file` instead of the documented procedure")
	f.BoolVar(&r.unsafe, allowUnsafe, false, "run a runbook that seems to act on real servers or on this machine (ssh, systemctl) instead of calling firedrill")
	r.expectations(f, "the runbook")
}

// expectations adds the flags that replace the promises of the documented procedure, where a
// runbook or a team recovers in another way. The descriptions name who recovers.
func (r *ownRunbook) expectations(f *pflag.FlagSet, who string) {
	f.StringVar(&r.members, "expect-members", "", "expect "+who+" to end with these `hosts` as members, such as \"m1 m4 m5\" (default: set by the scenario)")
	f.StringVar(&r.expect.ClusterID, "expect-cluster-id", "", "whether "+who+" must keep the cluster ID: `kept|new` (default: set by the scenario)")
	f.StringVar(&r.expect.Loss, "expect-loss", "", "which `writes` "+who+" may lose: none, snapshot (those after the newest snapshot) or survivor=HOST (those that HOST did not have)")
}

// expects reports whether an expectation was given.
func (r *ownRunbook) expects() bool {
	return r.members != "" || r.expect.ClusterID != "" || r.expect.Loss != ""
}

// instead replaces a scenario's procedure by the runbook, and its promises by the expectations. It scans the runbook.
func (r *ownRunbook) instead(chosen []harness.Scenario, warn func(string, ...any)) ([]harness.Scenario, error) {
	switch {
	case r.path == "" && r.unsafe:
		return nil, hint.Add(errors.New("--"+allowUnsafe+" is for a runbook of yours, and none is given"), "give --runbook FILE as well")
	case r.path == "" && !r.expects():
		return chosen, nil
	case r.path == "":
		return nil, hint.Add(errors.New("--expect-… is for a runbook of yours, and none is given"), "give --runbook FILE as well")
	case len(chosen) != 1:
		return nil, hint.Add(fmt.Errorf("--runbook is for one scenario, but got %d", len(chosen)), "name the scenario that it is written for")
	}
	path, err := filepath.Abs(r.path)
	if err = errors.Join(err, operator.Check(r.path)); err != nil {
		return nil, fmt.Errorf("--runbook: %w", err)
	}
	sc, err := r.expected(chosen[0])
	if err != nil {
		return nil, err
	}
	sc = sc.Changed(func(sc *harness.Scenario) { sc.Recover = recovery.Runbook{Path: path} })
	return []harness.Scenario{sc}, r.scan(path, warn)
}

// expected replaces the promises of a scenario by the expectations.
func (r *ownRunbook) expected(sc harness.Scenario) (_ harness.Scenario, err error) {
	if !r.expects() {
		return sc, nil
	}
	expected := r.expect
	expected.Members = strings.FieldsFunc(r.members, func(c rune) bool { return c == ' ' || c == ',' })
	if r.members != "" && len(expected.Members) == 0 {
		return sc, hint.Add(fmt.Errorf("--expect-members %q names no host", r.members), "name hosts, as \"m1 m4 m5\"")
	}
	if _, err = expected.Of(sc.Promises); err != nil {
		return sc, hint.Add(err, "firedrill run --help shows what each flag takes")
	}
	return sc.Changed(func(sc *harness.Scenario) {
		if sc.Promises, err = expected.Of(sc.Promises); err != nil {
			panic(err) // it was checked above
		}
	}), nil
}

// allowUnsafe is the flag that runs a runbook which scan refuses.
const allowUnsafe = "allow-unsafe-runbook"

// maxRisksShown keeps the hints of a refusal on the screen.
const maxRisksShown = 8

// scan refuses a runbook that was written for real servers. One that also calls firedrill only gets a warning,
// because it may choose between a drill and production itself.
func (r *ownRunbook) scan(path string, warn func(string, ...any)) error {
	found := runbookscan.File(path, os.Environ())
	risks := listRisks(found.Risks, filepath.Dir(path))
	if risks != "" && !found.CallsFiredrill && !r.unsafe {
		err := fmt.Errorf("--runbook: %s is refused, because it would act on this machine or on real servers, and never calls firedrill:%s", r.path, risks)
		err = hint.Add(err, "a runbook runs here, with your files and keys; reach the drill's hosts by `firedrill host exec HOST -- COMMAND` and `firedrill host stop HOST`")
		err = hint.Add(err, "`firedrill runbook new SCENARIO` writes an example")
		return hint.Add(err, "if these commands do no harm here, --%s runs it as it is", allowUnsafe)
	}
	if risks != "" {
		warn("%s", harness.Printable(fmt.Sprintf("warning: %s may act on this machine or on real servers, outside the drill:%s", r.path, risks)))
	}
	if found.Unchecked != "" {
		warn("%s", harness.Printable(fmt.Sprintf("warning: %s was not fully checked for commands that act outside the drill: %s", r.path, found.Unchecked)))
	}
	return nil
}

// listRisks returns two lines for each risk. Files below dir are named from there.
func listRisks(risks []runbookscan.Risk, dir string) string {
	var list strings.Builder
	for _, r := range risks[:min(len(risks), maxRisksShown)] {
		fmt.Fprintf(&list, "\n  %s, line %d: %s\n      %s", strings.TrimPrefix(r.File, dir+"/"), r.Line, r.Reason, r.Command)
	}
	if more := len(risks) - maxRisksShown; more > 0 {
		fmt.Fprintf(&list, "\n  and %d more", more)
	}
	return list.String()
}
