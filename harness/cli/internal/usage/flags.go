package usage

import "github.com/spf13/pflag"

// Flags returns the help of flags, wrapped to a width. A width of 0 does not wrap. A switch is shown as --dry-run, where pflag
// would show --dry-run[=true|false].
func Flags(flags *pflag.FlagSet, width int) string {
	shown := pflag.NewFlagSet("", pflag.ContinueOnError)
	shown.SortFlags = flags.SortFlags
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Value.Type() == "bool" {
			f = new(*f)
			f.Value = plainSwitch{f.Value}
		}
		shown.AddFlag(f)
	})
	return shown.FlagUsagesWrapped(width)
}

// plainSwitch hides the method IsBoolFlag, for which pflag adds the values.
type plainSwitch struct{ pflag.Value }
