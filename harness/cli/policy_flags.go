package cli

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/sweeprun"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// planFlag is a flag that overrides a key of a policy file.
type planFlag struct {
	key, flag, kind, usage string
	value                  string
	repeated               bool         // the key is a list (policy.Words)
	words                  policy.Words // the values, if repeated is set
}

// planFlags are the sources of a policy: its file, and a flag for each key.
type planFlags struct {
	file     string // may be ""
	teamPlan string // the firedrill.yaml that has set flags, or ""
	keys     []*planFlag
}

func newPlanFlags() planFlags {
	defaults := policy.Defaults()
	say := func(flag, text string) string {
		return fmt.Sprintf("%s (default: %s)", text, defaults.Get(option.Named(flag).Policy))
	}
	keys := []*planFlag{
		{flag: "name", kind: "name", usage: "name of the policy (default: the file's name)"},
		{flag: "interval", kind: "duration", usage: "time from the start of one snapshot to the start of the next, such as 30m (default: the schedule of the cluster's backup job)"},
		{flag: "retention-count", kind: "n", usage: "keep the newest n snapshots (default: all)"},
		{flag: "retention-age", kind: "duration", usage: "delete snapshots that are older than this, such as 72h (default: never)"},
		{flag: "store", kind: "location", usage: "keep snapshots in a directory or s3://BUCKET/PREFIX (default: a temporary directory)"},
		{flag: "s3-endpoint", kind: "url", usage: s3EndpointHelp},
		{flag: "verify", kind: "method", usage: say("verify", "verify each new snapshot by this method: trailer (its checksum) or none")},
		{flag: "rto", kind: "duration", usage: "recovery time objective: the longest time that service may be down in a drill"},
		{flag: "rpo", kind: "duration", usage: "recovery point objective: the longest time span whose acknowledged writes may be lost"},
		{flag: "sizes", kind: "list", usage: "database sizes to measure, such as 256MiB,1GiB,4GiB " +
			"(default: the larger of the plan's last rehearsal and the cluster's database-size, or " + planSize.String() + " with a plan)"},
		{flag: "value-sizes", kind: "list", usage: say("value-sizes", "value sizes to measure, in bytes")},
		{flag: "members", kind: "list", usage: "cluster sizes to measure, such as 1,3,5 (default: set by the cluster, or 3)"},
		{flag: "procedures", kind: "list", usage: "scenarios to measure; each must restore a snapshot"},
		{flag: "repeat", kind: "n", usage: fmt.Sprintf("run n drills for each combination of size, value size, members and procedure (default: %d; with a plan, %d)", defaults.Sweep.Runs, planRuns)},
		{flag: "seed", kind: "n", usage: say("seed", "use seed n for the first drill, and increment it for each later drill")},
		{flag: "time-scale", kind: "factor", usage: "speed the drills up: divide the interval and the retention age by this factor (default: 1; automatic with a plan or without --interval)"},
		{flag: "within", kind: "duration", usage: "give each recovery this much time (default: the scenario's deadline or the RTO, and more for large databases)"},
		{flag: "writers", kind: "n", usage: "run n clients that write (default: set by the scenario)"},
		{flag: "rate", kind: "n", usage: "send n writes per second in total (default: set by the scenario)"},
		{flag: "preload-from", kind: "file", usage: "measure your own snapshot instead of generated data: this file, or the newest one in this directory"},
		{flag: "runbook", kind: "file", usage: "measure this script, playbook or Markdown runbook in addition to the procedures; it must restore the newest backup"},
		{flag: "cluster", kind: "cluster", usage: "run the runbook in system containers for this cluster: systemd, kubeadm, docker or a directory"},
		{flag: "disaster", kind: "name", usage: "disaster to recover from: data-lost or quorum-lost (default: data-lost, or set by the plan)"},
		{flag: "victim", kind: "stringArray", repeated: true, usage: "inject the fault on these `hosts`; " +
			"\"each\" measures only the first choice of hosts (default: set by the disaster)"},
		{flag: "replacement", kind: "kind", usage: "what becomes of a lost host: " + strings.Join(replacementNames(), ", ") +
			" (default: the plan's first, or as in cluster.yaml, or else prepared)"},
	}
	run := (&app{scenarios: func() []harness.Scenario { return nil }}).flagsOfRun(&runOptions{}).Flags()
	for _, o := range option.All() {
		if i := slices.IndexFunc(keys, func(f *planFlag) bool { return f.flag == o.Name }); i >= 0 {
			keys[i].key = o.Policy
		} else if o.Policy != "" {
			keys = append(keys, flagOfRun(run, o))
		}
	}
	return planFlags{keys: keys}
}

// split returns the flags with these names, and the others.
func (pf planFlags) split(names ...string) (named, others planFlags) {
	for _, f := range pf.keys {
		if slices.Contains(names, f.flag) {
			named.keys = append(named.keys, f)
		} else {
			others.keys = append(others.keys, f)
		}
	}
	return named, others
}

// add adds the flags for one section of the file.
func (pf planFlags) add(flags *pflag.FlagSet, section string) {
	for _, f := range pf.keys {
		if !strings.HasPrefix(f.key, section) || strings.HasPrefix(f.key, runbookKeys) != (section == runbookKeys) {
			continue
		}
		added := flags.VarPF(f, f.flag, "", f.usage)
		if f.kind == "bool" {
			added.NoOptDefVal = "true"
		}
		if section == runbookKeys { // a default for run must not add a runbook to every sweep
			config.MarkTypedOnly(added)
		}
	}
}

func (f *planFlag) String() string { return f.value }

// Type is the name of the value in the help.
func (f *planFlag) Type() string { return f.kind }

// GetSlice returns each value.
func (f *planFlag) GetSlice() []string {
	if f.repeated {
		return f.words
	}
	return []string{f.value}
}

// Replace replaces all values.
func (f *planFlag) Replace(values []string) error {
	f.value = ""
	f.words = nil
	for _, value := range values {
		if err := f.Set(value); err != nil {
			return err
		}
	}
	return nil
}

// writeTo sets the flag's key in a plan.
func (f *planFlag) writeTo(p *policy.Plan) error {
	if f.repeated {
		*wordsOf(&p.Sweep.Runbook, f.key) = f.words
		return nil
	}
	return p.Set(f.key, f.value)
}

// Set checks and keeps a value.
func (f *planFlag) Set(value string) error {
	if (value == "" && !f.repeated) || (config.IsEmpty(value) && !config.HarmlessIfEmpty(f.flag)) {
		return errors.New("the value is empty")
	}
	if f.repeated {
		f.value += value + "\n"
		f.words = append(f.words, value)
		return nil
	}
	scratch := policy.Defaults()
	if err := scratch.Set(f.key, value); err != nil {
		var problems policy.Problems
		if errors.As(err, &problems) && len(problems) > 0 {
			return errors.New(problems[0].Text)
		}
		return err
	}
	if f.kind == "list" && f.value != "" { // a list may be typed in parts
		value = f.value + "," + value
	}
	f.value = value
	return nil
}

// read builds the policy from these sources, in increasing precedence: the defaults in p, the configuration file, the policy
// file or the resumed sweep, and the flags and environment variables.
func (pf planFlags) read(p policy.Plan, stored *policy.Result, flags *pflag.FlagSet) (policy.Plan, error) {
	set := func(given bool) error {
		for _, f := range pf.keys {
			if f.value != "" && config.Given(flags.Lookup(f.flag)) == given {
				if err := f.writeTo(&p); err != nil {
					return pf.explain(err)
				}
			}
		}
		return nil
	}
	if err := set(false); err != nil {
		return p, err
	}
	switch {
	case pf.file != "":
		text, err := wholefile.Read(pf.file)
		if err != nil {
			return p, hint.Add(fmt.Errorf("read the policy: %w", err), "pass a YAML file with the sections policy and sweep, or use only flags")
		}
		if err := p.Read(text); err != nil {
			return p, pf.explain(err)
		}
		resolvePaths(&p.Sweep, filepath.Dir(pf.file))
		if p.Policy.Name == policy.Defaults().Policy.Name {
			p.Policy.Name = nameOfFile(pf.file)
		}
	case stored != nil:
		p = policy.Plan{Policy: stored.Policy, Sweep: stored.Sweep}
	}
	if err := set(true); err != nil {
		return p, err
	}
	if stored != nil && pf.file == "" && flags.Changed("env") {
		p.Sweep.Runbook.Env = sweeprun.ResumedVariables(stored.Sweep.Runbook.Env, p.Sweep.Runbook.Env)
	}
	if p.Sweep.Procedures == nil {
		p.Sweep.Procedures = []string{} // encode as [] instead of null in sweep.json
	}
	return p, nil
}

func nameOfFile(file string) string {
	return strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
}

// explain lists the problems of a plan, each with its flag.
func (pf planFlags) explain(err error) error {
	from := cmp.Or(pf.file, pf.teamPlan, "the flags")
	var problems policy.Problems
	if !errors.As(err, &problems) {
		return hint.Add(fmt.Errorf("%s: %w", from, err), "firedrill help policy lists the valid keys")
	}
	if slices.ContainsFunc(problems, func(p policy.Problem) bool { return p.Key == "disasters" }) {
		return hint.Add(fmt.Errorf("%s is a plan, not a policy file", from), "firedrill policy --plan %s", words.Quote(from))
	}

	var text strings.Builder
	text.WriteString(from + ": the policy has errors:")
	for _, p := range problems {
		text.WriteString("\n  ")
		if p.Line > 0 {
			fmt.Fprintf(&text, "line %d: ", p.Line)
		}
		text.WriteString(pf.nameOfKey(p.Key) + ": " + p.Text)
		if near := words.Nearest(strings.ToLower(p.Key[strings.LastIndexByte(p.Key, '.')+1:]), p.Known); len(near) > 0 {
			text.WriteString(", did you mean " + strings.Join(near, " or ") + "?")
		} else if len(p.Known) > 0 {
			text.WriteString(": valid keys are " + strings.Join(p.Known, ", "))
		}
	}
	return hint.Add(errors.New(text.String()), "firedrill help policy shows the valid values of each setting")
}

// nameOfKey returns the name of a policy key for error messages, spelled as the user would set it.
func (pf planFlags) nameOfKey(key string) string {
	i := slices.IndexFunc(pf.keys, func(f *planFlag) bool { return policy.Spelling(f.key) == policy.Spelling(key) })
	switch {
	case i < 0:
		return key
	case pf.teamPlan != "":
		return pf.keys[i].flag
	}
	return policy.Spelling(key) + " (--" + pf.keys[i].flag + ")"
}
