package option

import "slices"

// Option is a row of the table of options.
type Option struct {
	Name      string   // the flag name, and the key in a plan or the configuration file
	Commands  Commands // commands that have the flag
	Usual     Commands // commands that show the flag with --help
	Plan      Level    // levels of a plan that accept the key; 0 if none
	SkipsPlan Commands // commands that ignore the drills' key, because their flag means something else
	Policy    string   // the key in a policy file, if any
	Traits    Traits
	Neutral   string // a value that the rules treat as unset
}

// Commands is a set of commands.
type Commands uint

// The commands that start hosts, and doctor, which examines them.
const (
	Run Commands = 1 << iota
	Test
	GameDay
	Chaos
	Policy
	Rehearse
	Doctor

	drilling = Run | Test | GameDay | Chaos
	starting = drilling | Policy | Rehearse
	anyHosts = (starting | Doctor) &^ Test // test always runs in system containers
)

var commandNames = []string{"run", "test", "gameday", "chaos", "policy", "rehearse", "doctor"}

// Command returns the command of this name, or the empty set for a command that is not in the table.
func Command(name string) Commands {
	if i := slices.Index(commandNames, name); i >= 0 {
		return 1 << i
	}
	return 0
}

// Has reports whether a command is in the set.
func (c Commands) Has(command Commands) bool { return c&command != 0 }

// Names returns the names of the commands.
func (c Commands) Names() []string {
	return slices.DeleteFunc(slices.Clone(commandNames), func(name string) bool { return !c.Has(Command(name)) })
}

// Level is a set of positions in a plan at which a key is allowed.
type Level uint

// The levels of a plan. Keys that configure the hosts are allowed only at the top, because all drills share the host images.
const (
	Top Level = 1 << iota
	Disaster
	PolicySection   // under `policy:`
	RehearseSection // under `rehearse:`

	anywhere = Top | Disaster
)

// Traits is a set of properties of an option.
type Traits uint

const (
	// TypedOnly options cannot be set from the environment or the configuration file. Otherwise a forgotten FIREDRILL_DRY_RUN
	// would let a pipeline pass without a drill, and FIREDRILL_SHOW_OUTPUT would publish a snapshot's data.
	TypedOnly Traits = 1 << iota
	// MayBeEmpty options accept an empty value, because omitting them does not weaken the test. All other options reject an
	// empty value: it may come from an unset shell variable, and the command would then pass without the intended check,
	// runbook or etcd. For the same reason, they reject a second value that would replace the first.
	MayBeEmpty

	// NotRerun options are omitted from the printed command that reruns a single drill. Such an option is unnecessary there, is
	// set per drill by the runner, or is a URL that may contain a password.
	NotRerun
	// NotProposed options are left out of the command that a dry run proposes.
	NotProposed
	// OfTeam options apply to the team of a game day, and not to the drill that runs for comparison.
	OfTeam
	// OfSweep options apply to a whole sweep of policy, and not to each of its drills.
	OfSweep
	// Objective options are durations that a plan must not set to zero, because that would switch off their check.
	Objective
	// Masked options have values that a sweep does not store.
	Masked
	// Message options send a message to a running game day.
	Message

	// Path marks a key whose relative paths are resolved against the plan's directory.
	Path
	// AddsUp marks a key whose values from the top of the plan, the disaster and the command line are concatenated.
	AddsUp

	// Limit options decide a verdict, so a dry run shows them.
	Limit
	// ChoosesEtcd options select the etcd that the hosts run. Passing any of them on the command line overrides all of them in
	// the plan.
	ChoosesEtcd
	// Compared options are no keys of a plan, but change what a drill proves. So a drill with one is no result for the plan.
	Compared
	// OfMachine options may differ between machines. `firedrill status` compares only the value in the plan.
	OfMachine
	// Supplement options add credentials or a check to a rehearsal. It still counts for a plan that lacks the key.
	Supplement
	// Credential options name files with secrets, which each user keeps at their own path. `firedrill status` only counts them.
	Credential
	// OfRunbook options control how a runbook runs in system containers.
	OfRunbook
	// OfPage options apply to Markdown runbooks.
	OfPage
	// Expectation options override a required check of the documented procedure.
	Expectation
	// OfSearch options apply to a chaos search, but not to --replay.
	OfSearch
	// OfPods options are for hosts that are pods.
	OfPods
)

// Is reports whether the option has one of the traits.
func (o Option) Is(traits Traits) bool { return o.Traits&traits != 0 }

// TakenBy returns the commands that take the option as a flag, or as a key of their plan.
func (o Option) TakenBy() Commands {
	if o.Plan&anywhere != 0 && o.Commands.Has(Run) {
		return o.Commands | Test
	}
	return o.Commands
}

// All returns the table.
func All() []Option { return slices.Clone(table) }

// Named returns the option of this name, or the zero value.
func Named(name string) Option {
	if i := slices.IndexFunc(table, func(o Option) bool { return o.Name == name }); i >= 0 {
		return table[i]
	}
	return Option{}
}

// With returns the names of the options that have one of the traits.
func With(traits Traits) []string {
	return Names(func(o Option) bool { return o.Is(traits) })
}

// PlanKeys returns the keys that a plan may have at a level.
func PlanKeys(level Level) []string {
	return Names(func(o Option) bool { return o.Plan&level != 0 })
}

// Names returns the names of the matching options, in the order of the table.
func Names(matches func(Option) bool) (names []string) {
	for _, o := range table {
		if matches(o) {
			names = append(names, o.Name)
		}
	}
	return names
}
