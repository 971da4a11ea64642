package cli

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/status"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
)

// planRun is a command that runs a part of a plan. The command stores its inputs with each result. status builds the same command
// without flags, and compares the two.
type planRun struct {
	command  option.Commands // Test also stands for run
	plan     planfile.Plan
	settings planfile.Settings // the plan's keys for this command
	flags    *pflag.FlagSet    // the values in use
}

func drillRun(plan planfile.Plan, d planfile.Disaster, flags *pflag.FlagSet) planRun {
	return planRun{option.Test, plan, d.Settings, flags}
}

// runbookInputs are the inputs of a drill or a sweep. Their checksums are plain, and must be salted before they are stored.
type runbookInputs struct {
	status.Inputs
	sources           sources
	isOutdatedStarter bool
	obstacles         func(drill.ClusterFacts) []string
}

// addInputs records the inputs of a drill that is about to start in its batch.
func (a *app) addInputs(ctx context.Context, b *harness.Batch, r planRun) error {
	inputs, err := r.runbookInputs(new(drill.InputCache))
	if err != nil {
		return err
	}
	setInputs(b, a.salterFor(ctx, r.plan, inputs.sources).inputs(inputs.PlanInputs))
	return nil
}

func setInputs(b *harness.Batch, inputs reports.PlanInputs) {
	b.Cluster = inputs.Subject
	b.Files = inputs.Files
	b.RunbookSHA256 = inputs.Checksums[status.RunbookKey]
	b.Checksums = maps.Clone(inputs.Checksums)
	delete(b.Checksums, status.RunbookKey)
}

// isOfPlan reports whether the command has the plan's cluster and runbook.
func (r planRun) isOfPlan() bool {
	return r.settings["cluster"].Names(r.value("cluster")) && r.settings["runbook"].Names(r.value("runbook"))
}

// subject returns the command's cluster as results store it.
func (r planRun) subject() string { return r.plan.Relative(r.settings["cluster"], r.value("cluster")) }

// omitsPlannedKey reports whether the command lacks one of the keys that are recorded from the plan instead of from flags.
func (r planRun) omitsPlannedKey() bool {
	excluded := append(r.values(planfile.Exclude), r.plan.Top.Value(planfile.Backups)) // the plan adds its backups by itself
	isCopied := func(planned string) bool {
		return !slices.ContainsFunc(excluded, func(pattern string) bool { return fromWorkingDir(pattern) == fromWorkingDir(planned) })
	}
	isUnset := func(name string) bool {
		f := r.flags.Lookup(name)
		planned := r.settings.Value(name)
		return option.Named(name).Is(option.OfMachine) && f != nil && planned != "" && planned != f.DefValue && len(r.values(name)) == 0
	}
	return slices.ContainsFunc(r.settings[planfile.Exclude].Values, isCopied) || slices.ContainsFunc(option.Recorded(r.command), isUnset)
}

// runbookInputs reads the runbook's and the cluster's files.
func (r planRun) runbookInputs(cache *drill.InputCache) (inputs runbookInputs, err error) {
	o, err := r.drillOptions()
	if err != nil {
		return inputs, err
	}
	o = o.WithCache(cache)
	sums, err := drill.ReadChecksums(o, r.plan.Path)
	if err != nil {
		return inputs, err
	}
	var runbooks []string
	for _, d := range r.plan.Disasters {
		runbooks = append(runbooks, d.Settings.Value("runbook"))
	}
	project, err := sums.Compared(runbooks, results.IsOutput)
	if err != nil {
		return inputs, err
	}
	ofCluster, clusterFiles, err := drill.ClusterChecksums(o)
	if err != nil {
		return inputs, err
	}
	ofReleasedCluster, releasedClusterFiles, err := sums.ReleasedCluster()
	if err != nil {
		return inputs, err
	}

	name := r.plan.Relative(r.settings["runbook"], o.RunbookName)
	projectDir := r.plan.Relative(planfile.Setting{}, project.Dir)
	inputs.isOutdatedStarter = sums.IsOutdatedStarter
	inputs.obstacles = func(cluster drill.ClusterFacts) []string { return cluster.Obstacles(project) }
	inputs.PlanInputs = r.inputsOfRunbook(name, sums.Runbook, r.checksumsOfKeys())
	addFiles(&inputs.PlanInputs, status.UsedFilesKey, project.Files.Total(), projectDir, project.Files.Contents())
	addFiles(&inputs.PlanInputs, status.ClusterKey, ofCluster, inputs.Subject, clusterFiles.Contents())

	inputs.Released = r.inputsOfRunbook(name, sums.Runbook, r.releasedChecksumsOfKeys())
	addFiles(&inputs.Released, status.UsedFilesKey, project.WithUnread.Total(), projectDir, project.WithUnread.Contents())
	addFiles(&inputs.Released, status.ClusterKey, ofReleasedCluster, inputs.Subject, releasedClusterFiles.Contents())

	inputs.sources = r.sourcesOfKeys()
	inputs.sources.variables = withOutsideValues(r.values("env"), r.settings)
	inputs.sources.hasSecretFlag = inputs.sources.hasSecretFlag || r.overridesWithSecret(o)
	inputs.sources.options = plannedRunbook(r.settings).WithCache(cache)
	inputs.sources.options.Runbook.MaskValues = r.command == option.Policy // as in sweepJob
	inputs.sources.options.Cluster = o.Cluster
	inputs.sources.addFiles(project.Dir, project.WithUnread.Names()...) // a document may show which value is a password
	inputs.sources.addFiles(o.Cluster, clusterFiles.Names()...)
	return inputs, nil
}

// inputsOfRunbook adds a runbook's name and checksum to the checksums of the keys.
func (r planRun) inputsOfRunbook(name, checksum string, ofKeys map[string]string) reports.PlanInputs {
	ofKeys[status.RunbookKey] = checksum
	ofKeys[status.RunbookNameKey] = checksumOf([]string{name})
	return reports.PlanInputs{
		Subject:   r.subject(),
		Checksums: ofKeys,
		Files:     map[string]string{name: shortChecksum(checksum)},
	}
}

// addFiles adds the total checksum of a directory, and a short one of each of its files.
func addFiles(inputs *reports.PlanInputs, key, total, dir string, contents map[string]string) {
	inputs.Checksums[key] = total
	for name, content := range contents {
		checksum := shortChecksum(content)
		if content == "" {
			checksum = status.EmptyDir
		}
		inputs.Files[filepath.Join(dir, name)] = checksum
	}
}

// drillOptions returns the options that decide which files are copied, and where the runbook runs.
func (r planRun) drillOptions() (o drill.Options, err error) {
	runbook := ownRunbook{set: r.values("set"), sections: r.values("section"), run: drill.RunbookOptions{
		Args: r.values("arg"), Input: r.values("input"), Env: r.settings["env"].Values, On: r.value("on"), Root: r.value("project-root"),
	}}
	o.Runbook, err = runbook.options()
	o.RunbookName = r.value("runbook")
	o.Cluster = r.value("cluster")
	o.Out = r.value("out")
	o.NotCopied = slices.Concat(r.settings[planfile.Exclude].Values, r.values(planfile.Exclude))
	return o, err
}

// checksumsOfKeys returns a checksum of each option that is set. Those that say how a runbook is started share one.
func (r planRun) checksumsOfKeys() map[string]string {
	return r.checksumsOf(option.Recorded(r.command), func(o option.Option) []string {
		values := r.comparedValues(o)
		if o.Is(option.Credential) { // each file adds a check, wherever it is
			return slices.Repeat([]string{"a file"}, len(values))
		}
		return values
	})
}

// releasedChecksumsOfKeys is checksumsOfKeys of the releases up to 2a8ddb1, with the exclusions and the paths of credentials.
func (r planRun) releasedChecksumsOfKeys() map[string]string {
	return r.checksumsOf(append(option.Recorded(r.command), planfile.Exclude), r.comparedValues)
}

func (r planRun) checksumsOf(keys []string, valuesOf func(option.Option) []string) map[string]string {
	checksums := map[string]string{}
	var arguments []string
	for _, name := range slices.Sorted(slices.Values(keys)) {
		switch values := valuesOf(option.Named(name)); {
		case len(values) == 0:
		case option.Named(name).Is(option.OfRunbook):
			arguments = append(arguments, fmt.Sprintf("%s %q", name, values))
		default:
			checksums[name] = checksumOf(values)
		}
	}
	if r.command == option.Rehearse {
		return checksums
	}

	checksums[status.ArgumentsKey] = checksumOf(arguments)
	return checksums
}

// comparedValues returns the values of an option in a form that is the same in every checkout, and has no secret from a flag.
func (r planRun) comparedValues(o option.Option) []string {
	setting, isInPlan := r.settings[o.Name]
	if o.Is(option.OfMachine) || o.Name == planfile.Exclude { // what a flag excludes shows in the files
		return setting.Written()
	}

	values := r.values(o.Name)
	switch {
	case o.Name == "strict" && r.command == option.Rehearse: // it is on by default
		if value := r.flags.Lookup(o.Name).Value.String(); isInPlan || value == "false" {
			return []string{value}
		}
		return nil
	case o.Is(option.Supplement) && r.command == option.Rehearse && !isInPlan, len(values) == 0:
		return nil
	case o.Name == "env":
		return plannedVariables(values, setting.Values)
	case o.Name == "input" && !slices.Equal(values, setting.Values):
		return []string{"input is overridden"}
	case (o.Name == "arg" || o.Name == "set") && !slices.Equal(values, setting.Values):
		return drill.MaskArgs(r.value("runbook"), values)
	case o.Name == "user":
		name, _, _ := strings.Cut(values[0], ":")
		return []string{name}
	case o.Name == "verify" && strings.Contains(values[0], "/"):
		program, _ := os.ReadFile(values[0]) // the rehearsal reports a missing program
		return []string{r.plan.Relative(setting, values[0]), string(program)}
	case o.Is(option.Path):
		for i, path := range values {
			values[i] = r.plan.Relative(setting, path)
		}
	case o.Is(option.Limit):
		slices.Sort(values)
		return slices.Compact(values)
	}
	return values
}

// plannedVariables returns the entries of --env for the variables of a plan. A CI job passes its secrets as further variables, or
// as the values that the plan leaves open.
func plannedVariables(inUse, planned []string) (entries []string) {
	for _, entry := range inUse {
		name, _, _ := strings.Cut(entry, "=")
		hasValue := slices.ContainsFunc(planned, func(other string) bool { return strings.HasPrefix(other, name+"=") })
		switch {
		case slices.Contains(planned, entry):
		case hasValue:
			entry = name + " is overridden"
		case slices.Contains(planned, name):
			entry = name
		default:
			continue
		}
		entries = append(slices.DeleteFunc(entries, func(other string) bool { return other == entry }), entry)
	}
	return entries
}

// values returns a copy of a flag's values, or nil if it has its default.
func (r planRun) values(name string) []string {
	f := r.flags.Lookup(name)
	if len(effectiveValues(f)) == 0 {
		return nil
	}
	values := config.Values(f)
	if f.DefValue != "" && slices.Equal(values, []string{f.DefValue}) {
		return nil
	}
	return slices.Clone(values)
}

func (r planRun) value(name string) string { return cmp.Or(r.values(name)...) }

func checksumOf(values []string) string {
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Appendf(nil, "%q", values)))
}

// shortChecksum is long enough to name a changed file, and too short to confirm a guess of its content.
func shortChecksum(text string) string { return fmt.Sprintf("%.2x", sha256.Sum256([]byte(text))) }
