package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/operator"
	"github.com/etcd-firedrill/firedrill/recovery"
	"github.com/etcd-firedrill/firedrill/reports/outline"
)

// ownRunbook is a runbook of the user's, and the result that is expected of it.
type ownRunbook struct {
	path    string
	unsafe  bool // run it although it acts outside the drill
	members string
	expect  check.Expectation
}

func (r *ownRunbook) flags(f *pflag.FlagSet) {
	f.StringVar(&r.path, "runbook", "", "recover by your own executable `file` instead of the document's steps; `firedrill runbook new` writes a first version")
	f.BoolVar(&r.unsafe, allowUnsafe, false, "run a runbook that calls ssh or systemctl, or changes this machine's etcd, and never calls firedrill")
	r.expectations(f, "with --runbook: ")
}

// expectations adds the flags that replace the promises of the documented procedure, where a
// runbook or a team recovers in another way.
func (r *ownRunbook) expectations(f *pflag.FlagSet, when string) {
	f.StringVar(&r.members, "expect-members", "", when+"`hosts` that must be members at the end, as \"m1 m4 m5\" (default: the scenario's own)")
	f.StringVar(&r.expect.ClusterID, "expect-cluster-id", "", when+"`kept` or new (default: the scenario's own)")
	f.StringVar(&r.expect.Loss, "expect-loss", "", when+"`what` may be lost: none, snapshot (everything after the newest snapshot), survivor=HOST (everything it did not have)")
}

// expects reports whether one of them was given.
func (r *ownRunbook) expects() bool {
	return r.members != "" || r.expect.ClusterID != "" || r.expect.Loss != ""
}

// instead replaces a scenario's procedure by the runbook, and its promises by what is expected.
func (r *ownRunbook) instead(chosen []harness.Scenario) ([]harness.Scenario, error) {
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
	if err := operator.Check(r.path); err != nil {
		return nil, fmt.Errorf("--runbook: %w", err)
	}
	path, err := filepath.Abs(r.path)
	if err != nil {
		return nil, fmt.Errorf("--runbook: %w", err)
	}
	sc, err := r.expected(chosen[0])
	if err != nil {
		return nil, err
	}
	sc = sc.Changed(func(sc *harness.Scenario) { sc.Recover = recovery.Runbook{Path: path} })
	return []harness.Scenario{sc}, nil
}

// expected replaces the promises of a scenario by what is expected.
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

func (a *app) runbookCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "runbook",
		Short: "write a first version of your runbook",
	}
	return usage.Group(c, a.newRunbookCommand())
}

func (a *app) newRunbookCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "new SCENARIO [FILE]",
		Short: "write a runbook from a scenario's own steps",
		Long: "Write a runbook in POSIX sh that does what the scenario's procedure does. Each step names its place in the document.\n" +
			"It is printed, or written to FILE and made executable; an existing FILE is not changed. Run it with\n\n" +
			"  firedrill run SCENARIO --runbook ./FILE",
		Args:              usage.Args(1, 2, "takes a scenario and maybe a file"),
		ValidArgsFunction: a.completeNames,
		RunE: func(_ *cobra.Command, args []string) error {
			sc, err := a.named(args[0])
			if err != nil {
				return err
			}
			text, err := outline.Runbook(sc, sc.Given.Hosts())
			if err != nil {
				return err
			}
			if len(args) == 1 {
				_, err = io.WriteString(a.console.Out, text)
				return err
			}
			return writeRunbook(args[1], text)
		},
	}
}

// writeRunbook writes a new file.
func writeRunbook(path, text string) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o755)
	if errors.Is(err, os.ErrExist) {
		return hint.Add(fmt.Errorf("write the runbook: %w", err), "give another name: this file is not overwritten")
	}
	if err != nil {
		return fmt.Errorf("write the runbook: %w", err)
	}
	_, err = io.WriteString(f, text)
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(fmt.Errorf("write the runbook: %w", err), os.Remove(path))
	}
	return nil
}
