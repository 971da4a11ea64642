package inputs

import (
	"context"
	"errors"
	"fmt"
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
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/secrets"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/reports"
)

// Sources are the texts on which checksums depend, and which may have a secret.
type Sources struct {
	options drill.Options       // the runbook with the plan's values, and the cluster
	files   map[string][]string // names by directory
	values  []string            // of options
	// variables are the entries of --env whose values are not in the plan. No checksum depends on them, but a file may repeat one.
	variables []string
	// hasSecretFlag is set if a value with a secret is not from the plan, and so is in no repository.
	hasSecretFlag bool
}

func (s *Sources) addFiles(dir string, names ...string) {
	if s.files == nil {
		s.files = map[string][]string{}
	}
	s.files[dir] = append(s.files[dir], except(names, s.files[dir])...)
}

// addFilesOf adds the files that a drill with these options copies. The drill itself reports those that it cannot read.
func (s *Sources) addFilesOf(o drill.Options, plan planfile.Plan) {
	if sums, err := readChecksums(o, plan.Path); err == nil {
		project, _ := sums.Compared(plan.RunbookFiles(), results.IsOutput)
		s.addFiles(project.Dir, project.WithUnread.Names()...)
	}
	_, ofCluster, _ := layout.Checksums(o.Cache, o.Cluster)
	s.addFiles(o.Cluster, ofCluster.Names()...)
}

// HasSecret reports whether a drill would mask a part of the sources.
func (s *Sources) HasSecret() bool {
	return s.hasUnknownVariable() || secrets.InInputs(s.options, s.files, s.values) || s.repeatsVariable()
}

// hasUnknownVariable reports whether this command lacks the value of a variable. Any input may repeat that value.
func (s *Sources) hasUnknownVariable() bool {
	return slices.ContainsFunc(s.variables, func(entry string) bool { return !strings.Contains(entry, "=") && os.Getenv(entry) == "" })
}

// repeatsVariable reports whether a file or an option has the value of a variable, which a drill may mask there.
func (s *Sources) repeatsVariable() bool {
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

	repeats := func(text string) bool { return secrets.MaskValues(text, given) != text }
	return slices.ContainsFunc(s.values, repeats) || slices.ContainsFunc(s.Paths(), func(path string) bool {
		text, _ := wholefile.Read(path) // an unreadable file has no checksum
		return repeats(string(text))
	})
}

// Paths returns the files that exist.
func (s *Sources) Paths() (paths []string) {
	if s.options.RunbookName != "" {
		paths = append(paths, s.options.RunbookName)
	}
	for dir, names := range s.files {
		for _, name := range names {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	return slices.DeleteFunc(paths, func(path string) bool {
		_, err := os.Stat(path)
		return err != nil
	})
}

// Salting chooses the salt of the checksums that a command stores.
type Salting struct {
	PrivateFile string            // has the user's private salt; "": there is no place for it
	Warn        func(text string) // may get the same text again
}

// Salter turns a plain checksum into the one that is stored.
type Salter func(checksum string) string

// For applies the rule of package salts. Only a command that stores a result may call it, because it may create a file.
func (salting Salting) For(ctx context.Context, plan planfile.Plan, s Sources) Salter {
	switch {
	case s.hasSecretFlag:
		return salting.Private()
	case s.HasSecret():
		reason := WhyPrivate(ctx, plan, s.Paths())
		if reason == "" {
			break
		}
		if plan.Path != "" {
			salting.Warn(fmt.Sprintf("a pass counts only on this machine, because its inputs have a password and %s; %s", reason, salts.Help))
		}
		return salting.Private()
	}
	return plan.Salt().Apply
}

// WhyPrivate says why a plan's salt cannot protect a secret in the plan or in these files. It returns "" if it can.
func WhyPrivate(ctx context.Context, plan planfile.Plan, files []string) string {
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

// Private returns the salter of this user and machine.
func (salting Salting) Private() Salter {
	private, err := salts.EnsurePrivate(salting.PrivateFile)
	if err != nil {
		salting.Warn("this result will not count later, because its inputs have a password and no private salt can be stored: " + err.Error())
	}
	return private.Apply
}

// Inputs returns a copy that can be stored.
func (salt Salter) Inputs(plain reports.PlanInputs) reports.PlanInputs {
	stored := plain
	stored.Checksums = salt.all(plain.Checksums)
	stored.Files = salt.all(plain.Files)
	return stored
}

func (salt Salter) all(plain map[string]string) map[string]string {
	stored := maps.Clone(plain)
	for key, checksum := range plain {
		if checksum != status.EmptyDir {
			stored[key] = salt(checksum)
		}
	}
	return stored
}

// Digest returns a plan's digest for its results. It has a salt of its own, because it covers the keys of all disasters.
// variables are the command's entries of --env whose values are not in the plan.
func (salting Salting) Digest(ctx context.Context, cache *memo.Cache, plan planfile.Plan, variables []string) string {
	var others Sources // they only show which values are passwords, so they need not be committed
	hasSecret := false
	for _, d := range plan.Disasters {
		s := Sources{options: plannedRunbook(d.Settings)}
		s.variables = WithOutsideValues(slices.Concat(d.Settings["env"].Values, variables), d.Settings)
		for _, key := range slices.Sorted(maps.Keys(d.Settings.For(option.Run))) {
			s.values = append(s.values, d.Settings[key].Written()...)
		}
		hasSecret = hasSecret || s.HasSecret()

		others.options = drill.Options{Cluster: d.Settings.Value("cluster"), Cache: cache}
		copied := others.options
		copied.RunbookName = s.options.RunbookName
		copied.Runbook.Root = d.Settings.Value("project-root")
		copied.NotCopied = d.Settings[planfile.Exclude].Values
		others.addFilesOf(copied, plan)
	}
	if (hasSecret || others.HasSecret()) && WhyPrivate(ctx, plan, nil) != "" {
		return salting.Private()(plan.Digest())
	}
	return plan.Salt().Apply(plan.Digest())
}

// WithOutsideValues returns the entries of --env whose values are not in the plan. It omits a name that a later entry sets.
func WithOutsideValues(env []string, settings planfile.Settings) (outside []string) {
	for i, entry := range env {
		isInPlan := strings.Contains(entry, "=") && slices.Contains(settings["env"].Values, entry)
		isSetLater := slices.ContainsFunc(env[i+1:], func(later string) bool { return strings.HasPrefix(later, entry+"=") })
		if !isInPlan && !isSetLater {
			outside = append(outside, entry)
		}
	}
	return outside
}

// ClusterChecksum returns the checksum of a cluster's directory for a result, or "" if it cannot be read.
func (salting Salting) ClusterChecksum(ctx context.Context, plan planfile.Plan, dir string) string {
	s := Sources{options: drill.Options{Cluster: dir, Cache: new(memo.Cache)}}
	checksum, files, _ := layout.Checksums(s.options.Cache, s.options.Cluster) // without a checksum, the result is never current
	s.addFiles(dir, files.Names()...)
	return salting.For(ctx, plan, s)(checksum)
}

// plannedRunbook returns a runbook with the values that a plan passes to it. No checksum depends on a secret in their flags.
func plannedRunbook(settings planfile.Settings) drill.Options {
	options, _ := option.CompleteRunbook(drill.RunbookOptions{ // the command reports an invalid value
		Args: settings["arg"].Values, Input: settings["input"].Values, Env: settings["env"].Values,
	}, settings["set"].Values, nil)
	return drill.Options{RunbookName: settings.Value("runbook"), Runbook: options}
}

// SourcesOfKeys returns the sources of ChecksumsOfKeys.
func (r Run) SourcesOfKeys() (s Sources) {
	for _, name := range option.Recorded(r.Command) {
		values := r.comparedValues(option.Named(name))
		if name == "verify" && len(values) > 1 { // the second is the text of a program
			s.addFiles(filepath.Dir(r.Value(name)), filepath.Base(r.Value(name)))
			continue
		}
		s.values = append(s.values, values...)
		ofFlags := except(values, r.Settings[name].Values)
		s.hasSecretFlag = s.hasSecretFlag || secrets.InInputs(drill.Options{}, nil, ofFlags)
	}
	return s
}

// overridesWithSecret reports whether a flag gives the runbook a secret that is not in the plan. A file may repeat it.
func (r Run) overridesWithSecret(o drill.Options) bool {
	isOverridden := func(name string) bool { return !slices.Equal(r.Values(name), r.Settings[name].Values) }
	o.Runbook.Env = nil // see Sources.variables
	ofFlags := drill.Options{RunbookName: o.RunbookName, Runbook: o.Runbook}
	return slices.ContainsFunc([]string{"arg", "input", "set"}, isOverridden) && secrets.InInputs(ofFlags, nil, nil)
}

func except(all, these []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(name string) bool { return slices.Contains(these, name) })
}
