package cli

import (
	"fmt"
	"path/filepath"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// ownRunbook is the user's runbook and its expected result.
type ownRunbook struct {
	path    string
	members string
	expect  check.Expectation

	run      drill.RunbookOptions // without Set and the sections, which the options method adds
	sections []string
	set      []string // the unparsed values of --set
}

func (r *ownRunbook) flags(f *pflag.FlagSet) {
	f.StringVar(&r.path, "runbook", "", "recover with this `file` instead of the documented procedure: a program or, with --cluster, "+
		"also an Ansible playbook or a Markdown runbook")
	r.expectations(f, "the runbook")
}

// realHostFlags adds the flags that control how a runbook runs in system containers.
func (r *ownRunbook) realHostFlags(f *pflag.FlagSet) {
	f.StringArrayVar(&r.run.Args, "arg", nil, "pass this `argument` to the runbook, such as {backup} for the newest backup; may be repeated")
	f.StringArrayVar(&r.run.Input, "input", nil, "send this `line` to the runbook's standard input, to answer a prompt; may be repeated")
	f.StringArrayVar(&r.run.Env, "env", nil, "set this variable for the runbook, as `NAME[=VALUE]`; "+
		"without VALUE it is read from the environment and masked as a secret; may be repeated")
	f.StringVar(&r.run.On, "on", "", "run the runbook as root on this `host`, or on \"each\" host at once (default: on the workstation)")
	f.StringVar(&r.run.Workdir, "workdir", "", "working `directory` on the runbook's host, such as your Compose project (default: "+
		"where the runbook is installed, or else a copy of its project)")
	f.StringArrayVar(&r.set, "set", nil, "replace the placeholder <NAME>, or any other text, in a Markdown runbook: `NAME=VALUE`; may be repeated")
	f.StringArrayVar(&r.sections, "section", nil, "run only the part of a Markdown runbook under this `heading`, or in lines N-M; may be repeated")
	f.StringVar(&r.run.Root, "project-root", "", "copy this `directory`, and run the runbook from there (default: "+
		"the nearest with ansible.cfg, roles or an inventory, or else the runbook's directory)")
	f.BoolVar(&r.run.BareBlocks, "bare-blocks", false, "also run Markdown code blocks that have no language tag")
	f.BoolVar(&r.run.FollowText, "follow-text", false, "follow comments and sentences in a Markdown runbook that name a host or say to wait")
}

// options returns the values of realHostFlags.
func (r *ownRunbook) options() (drill.RunbookOptions, error) {
	return option.CompleteRunbook(r.run, r.set, r.sections)
}

// expectations adds the --expect-* flags, which override the scenario's required checks for a recovery that differs from the
// documented procedure. who is "the runbook" or "the team", for the help text.
func (r *ownRunbook) expectations(f *pflag.FlagSet, who string) {
	f.StringVar(&r.members, "expect-members", "", "expect "+who+" to end with these `hosts` as members, such as \"m1 m4 m5\" (default: set by the scenario)")
	f.StringVar(&r.expect.ClusterID, "expect-cluster-id", "", "whether "+who+" must keep the cluster ID: `kept|new` (default: set by the scenario)")
	f.StringVar(&r.expect.Loss, "expect-loss", "", "which `writes` "+who+" may lose: none, snapshot (those after the newest snapshot) or survivor=HOST (those that HOST did not have)")
	f.StringArrayVar(&r.expect.Settings, "expect-setting", nil, "allow "+who+" to change this etcd `setting`, or this user:NAME, role:NAME, "+
		"unit:KEY, mode:PATH or owner:PATH; NAME=VALUE allows only that value, and NAME= allows only removal; may be repeated")
}

// expects reports whether an expectation was given.
func (r *ownRunbook) expects() bool {
	return r.members != "" || r.expect.ClusterID != "" || r.expect.Loss != "" || len(r.expect.Settings) > 0
}

// replaceProcedure replaces a scenario's procedure with the runbook, and applies the --expect-* flags.
func (r *ownRunbook) replaceProcedure(sc harness.Scenario) (harness.Scenario, error) {
	if r.path == "" {
		return sc, nil
	}
	path, err := filepath.Abs(r.path)
	if err != nil {
		return sc, option.Refuse(fmt.Errorf("--runbook: %w", err), "runbook")
	}
	return r.expected(sc.Changed(func(sc *harness.Scenario) { sc.Recover = recovery.Runbook{Path: path} }))
}

// expected applies the --expect-* flags to a scenario's required checks.
func (r *ownRunbook) expected(sc harness.Scenario) (_ harness.Scenario, err error) {
	if !r.expects() {
		return sc, nil
	}
	expected := r.expect
	expected.Members = hostList(r.members)
	if r.members != "" && len(expected.Members) == 0 {
		return sc, option.Refuse(hint.Add(fmt.Errorf("--expect-members %q contains no host name", r.members), "pass host names, such as \"m1 m4 m5\""),
			"expect-members")
	}
	if err := validateExpectation(expected, sc.Promises); err != nil {
		return sc, err
	}
	return sc.Changed(func(sc *harness.Scenario) {
		if sc.Promises, err = expected.Of(sc.Promises); err != nil {
			panic(err) // it was checked above
		}
	}), nil
}

// validateExpectation validates each field of e separately, so that an error can name the responsible flag.
func validateExpectation(e check.Expectation, promises []harness.Check) error {
	parts := map[string]check.Expectation{
		"expect-members":    {Members: e.Members},
		"expect-cluster-id": {ClusterID: e.ClusterID},
		"expect-loss":       {Loss: e.Loss},
		"expect-setting":    {Settings: e.Settings},
	}
	for _, name := range option.With(option.Expectation) {
		if _, err := parts[name].Of(promises); err != nil {
			return option.Refuse(hint.Add(err, "firedrill help run shows the valid values of each flag"), name)
		}
	}
	_, err := e.Of(promises)
	return err
}
