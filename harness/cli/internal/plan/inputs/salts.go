package cli

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/repository"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/salts"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/status"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// sources are the texts on which checksums depend, and which may have a secret.
type sources struct {
	options drill.Options       // the runbook with the plan's values, and the cluster
	files   map[string][]string // names by directory
	values  []string            // of options
	// variables are the entries of --env whose values are not in the plan. No checksum depends on them, but a file may repeat one.
	variables []string
	// hasSecretFlag is set if a value with a secret is not from the plan, and so is in no repository.
	hasSecretFlag bool
}

func (s *sources) addFiles(dir string, names ...string) {
	if s.files == nil {
		s.files = map[string][]string{}
	}
	s.files[dir] = append(s.files[dir], except(names, s.files[dir])...)
}

// addFilesOf adds the files that a drill with these options copies. The drill itself reports those that it cannot read.
func (s *sources) addFilesOf(o drill.Options, plan planfile.Plan) {
	if sums, err := drill.ReadChecksums(o, plan.Path); err == nil {
		project, _ := sums.Compared(runbookFilesOf(plan), results.IsOutput)
		s.addFiles(project.Dir, project.WithUnread.Names()...)
	}
	_, ofCluster, _ := drill.ClusterChecksums(o)
	s.addFiles(o.Cluster, ofCluster.Names()...)
}

func (s *sources) hasSecret() bool {
	return s.hasUnknownVariable() || drill.InputsHaveSecret(s.options, s.files, s.values) || s.repeatsVariable()
}

// hasUnknownVariable reports whether this command lacks the value of a variable. Any input may repeat that value.
func (s *sources) hasUnknownVariable() bool {
	return slices.ContainsFunc(s.variables, func(entry string) bool { return !strings.Contains(entry, "=") && os.Getenv(entry) == "" })
}

// repeatsVariable reports whether a file or an option has the value of a variable, which a drill may mask there.
func (s *sources) repeatsVariable() bool {
	var given drill.RunbookOptions
	for _, entry := range s.variables {
		if !strings.Contains(entry, "=") {
			entry += "=" + os.Getenv(entry)
		}
		given.Env = append(given.Env, entry)
	}
	if len(given.Env) == 0 {
		return false
	}

	repeats := func(text string) bool { return drill.MaskValues(text, given) != text }
	return slices.ContainsFunc(s.values, repeats) || slices.ContainsFunc(s.paths(), func(path string) bool {
		text, _ := os.ReadFile(path) // an unreadable file has no checksum
		return repeats(string(text))
	})
}

// paths returns the files that exist.
func (s *sources) paths() (paths []string) {
	if s.options.RunbookName != "" {
		paths = append(paths, s.options.RunbookName)
	}
	for dir, names := range s.files {
		for _, name := range names {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	return slices.DeleteFunc(paths, func(path string) bool { return !exists(path) })
}

// salter turns a plain checksum into the one that is stored.
type salter func(checksum string) string

// salterFor applies the rule of package salts. Only a command that stores a result may call it, because it may create a file.
func (a *app) salterFor(ctx context.Context, plan planfile.Plan, s sources) salter {
	switch {
	case s.hasSecretFlag:
		return a.privateSalter()
	case s.hasSecret():
		reason := whyPrivate(ctx, plan, s.paths())
		if reason == "" {
			break
		}
		if plan.Path != "" {
			a.warnOfPrivateSalt(reason)
		}
		return a.privateSalter()
	}
	return plan.Salt().Apply
}

// whyPrivate says why a plan's salt cannot protect a secret in the plan or in these files. It returns "" if it can.
func whyPrivate(ctx context.Context, plan planfile.Plan, files []string) string {
	if plan.Salt().IsWeak() {
		return "the plan has no `salt` of 16 or more random letters"
	}
	switch err := salts.CheckCommitted(ctx, plan.Path, files); {
	case errors.Is(err, repository.ErrNoGit):
		return "git is missing, so firedrill cannot check that they are committed; in a container, keep the salt as `firedrill help mac` does"
	case err != nil:
		return err.Error()
	}
	return ""
}

func (a *app) warnOfPrivateSalt(reason string) {
	a.privateWarning.Do(func() {
		a.console.Say("warning: a pass counts only on this machine, because its inputs have a password and %s; %s", reason, salts.Help)
	})
}

func (a *app) privateSalter() salter {
	private, err := salts.EnsurePrivate(a.saltFile)
	if err != nil {
		a.saltWarning.Do(func() {
			a.console.Say("warning: this result will not count later, because its inputs have a password and no private salt can be stored: %v", err)
		})
	}
	return private.Apply
}

// inputs returns a copy that can be stored.
func (salt salter) inputs(plain reports.PlanInputs) reports.PlanInputs {
	stored := plain
	stored.Checksums = salt.all(plain.Checksums)
	stored.Files = salt.all(plain.Files)
	return stored
}

func (salt salter) all(plain map[string]string) map[string]string {
	stored := maps.Clone(plain)
	for key, checksum := range plain {
		if checksum != status.EmptyDir {
			stored[key] = salt(checksum)
		}
	}
	return stored
}

// storedDigest returns a plan's digest for its results. It has a salt of its own, because it covers the keys of all disasters.
// variables are the command's entries of --env whose values are not in the plan.
func (a *app) storedDigest(ctx context.Context, plan planfile.Plan, variables []string) string {
	var others sources // they only show which values are passwords, so they need not be committed
	hasSecret := false
	for _, d := range plan.Disasters {
		s := sources{options: plannedRunbook(d.Settings)}
		s.variables = withOutsideValues(slices.Concat(d.Settings["env"].Values, variables), d.Settings)
		for _, key := range slices.Sorted(maps.Keys(d.Settings.For(option.Run))) {
			s.values = append(s.values, d.Settings[key].Written()...)
		}
		hasSecret = hasSecret || s.hasSecret()

		others.options = drill.Options{Cluster: d.Settings.Value("cluster")}.WithCache(a.cache)
		copied := others.options
		copied.RunbookName = s.options.RunbookName
		copied.Runbook.Root = d.Settings.Value("project-root")
		copied.NotCopied = d.Settings[planfile.Exclude].Values
		others.addFilesOf(copied, plan)
	}
	if (hasSecret || others.hasSecret()) && whyPrivate(ctx, plan, nil) != "" {
		return a.privateSalter()(plan.Digest())
	}
	return plan.Salt().Apply(plan.Digest())
}

// withOutsideValues returns the entries of --env whose values are not in the plan. It omits a name that a later entry sets.
func withOutsideValues(env []string, settings planfile.Settings) (outside []string) {
	for i, entry := range env {
		isInPlan := strings.Contains(entry, "=") && slices.Contains(settings["env"].Values, entry)
		isSetLater := slices.ContainsFunc(env[i+1:], func(later string) bool { return strings.HasPrefix(later, entry+"=") })
		if !isInPlan && !isSetLater {
			outside = append(outside, entry)
		}
	}
	return outside
}

// sourcesOfSweep returns the sources of the runbook's checksum in a sweep that stores no inputs of a plan.
func sourcesOfSweep(r policy.Runbook, plan planfile.Plan) sources {
	s := sources{variables: withOutsideValues(r.Env, nil), values: r.Set, options: optionsOfSweep(r)}
	if r.File != "" {
		s.addFilesOf(s.options, plan)
	}
	return s
}

// optionsOfSweep returns the options that decide which files the drills of a sweep copy.
func optionsOfSweep(r policy.Runbook) drill.Options {
	return drill.Options{
		RunbookName: r.File, Cluster: r.Cluster, NotCopied: r.Exclude,
		Runbook: drill.RunbookOptions{Args: r.Arg, Input: r.Input, Root: r.ProjectRoot, MaskValues: true},
	}
}

// storedClusterChecksum returns the checksum of a cluster's directory for a result, or "" if it cannot be read.
func (a *app) storedClusterChecksum(ctx context.Context, plan planfile.Plan, dir string) string {
	s := sources{options: drill.Options{Cluster: dir}.WithCache(new(drill.InputCache))}
	checksum, files, _ := drill.ClusterChecksums(s.options) // without a checksum, the result is never current
	s.addFiles(dir, files.Names()...)
	return a.salterFor(ctx, plan, s)(checksum)
}

// plannedRunbook returns a runbook with the values that a plan passes to it. No checksum depends on a secret in their flags.
func plannedRunbook(settings planfile.Settings) drill.Options {
	runbook := ownRunbook{set: settings["set"].Values, run: drill.RunbookOptions{
		Args: settings["arg"].Values, Input: settings["input"].Values, Env: settings["env"].Values,
	}}
	options, _ := runbook.options() // the command reports an invalid value
	return drill.Options{RunbookName: settings.Value("runbook"), Runbook: options}
}

// sourcesOfKeys returns the sources of checksumsOfKeys.
func (r planRun) sourcesOfKeys() (s sources) {
	for _, name := range option.Recorded(r.command) {
		values := r.comparedValues(option.Named(name))
		if name == "verify" && len(values) > 1 { // the second is the text of a program
			s.addFiles(filepath.Dir(r.value(name)), filepath.Base(r.value(name)))
			continue
		}
		s.values = append(s.values, values...)
		ofFlags := except(values, r.settings[name].Values)
		s.hasSecretFlag = s.hasSecretFlag || drill.InputsHaveSecret(drill.Options{}, nil, ofFlags)
	}
	return s
}

// overridesWithSecret reports whether a flag gives the runbook a secret that is not in the plan. A file may repeat it.
func (r planRun) overridesWithSecret(o drill.Options) bool {
	isOverridden := func(name string) bool { return !slices.Equal(r.values(name), r.settings[name].Values) }
	o.Runbook.Env = nil // see sources.variables
	ofFlags := drill.Options{RunbookName: o.RunbookName, Runbook: o.Runbook}
	return slices.ContainsFunc([]string{"arg", "input", "set"}, isOverridden) && drill.InputsHaveSecret(ofFlags, nil, nil)
}
