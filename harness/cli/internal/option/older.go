package option

// alias is the name that an option had in an earlier release. It works wherever the current name does, but is hidden from the
// help.
type alias struct {
	former, current string
	commands        Commands
}

var aliases = []alias{
	{former: "max-outage", current: "rto", commands: Run | Test},
	{former: "rto", current: "max-restore-time", commands: Rehearse},
	{former: "runs", current: "repeat", commands: Policy},
	{former: "resume", current: "unpause", commands: GameDay},
}

// CurrentName returns the option that a name stands for in a command.
func CurrentName(command Commands, name string) string {
	for _, a := range aliases {
		if a.former == name && a.commands.Has(command) {
			return a.current
		}
	}
	return name
}

// Spellings returns all names of a command's option. The current one is the last.
func Spellings(command Commands, name string) (names []string) {
	for _, a := range aliases {
		if a.current == name && a.commands.Has(command) {
			names = append(names, a.former)
		}
	}
	return append(names, name)
}
