package option

// formerKey is the name that an option had in an earlier release. It is no flag, but stored plans and configuration files have it.
type formerKey struct {
	former, current string
	commands        Commands
}

var formerKeys = []formerKey{
	{former: "max-outage", current: "rto", commands: Run | Test},
	{former: "rto", current: "max-restore-time", commands: Rehearse},
	{former: "runs", current: "repeat", commands: Policy},
}

// UpgradeKey returns the option that a key of a file stands for in a command.
func UpgradeKey(command Commands, key string) string {
	for _, k := range formerKeys {
		if k.former == key && k.commands.Has(command) {
			return k.current
		}
	}
	return key
}

// FormerKey returns the name that an option of a command had in an earlier release, or "".
func FormerKey(command Commands, name string) string {
	for _, k := range formerKeys {
		if k.current == name && k.commands.Has(command) {
			return k.former
		}
	}
	return ""
}
