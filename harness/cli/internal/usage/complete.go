package usage

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// valuesKey is the annotation of a flag that has its completions.
const valuesKey = "completions"

// Complete lets the shell complete a flag with these values, after RegisterCompletions.
func Complete(c *cobra.Command, flag string, values ...string) {
	if err := c.Flags().SetAnnotation(flag, valuesKey, values); err != nil {
		panic(err) // the flag does not exist
	}
}

// RegisterCompletions tells cobra how to complete the flags of a command and of those below it. others has functions for the
// flags without fixed values, by name. cobra never frees a registered flag or its command, so call this only to complete a line.
func RegisterCompletions(c *cobra.Command, others map[string]cobra.CompletionFunc) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		complete := others[f.Name]
		if values, isFixed := f.Annotations[valuesKey]; isFixed {
			complete = cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp)
		}
		if complete != nil {
			_ = c.RegisterFlagCompletionFunc(f.Name, complete) // it fails only if another command has registered this flag
		}
	})
	for _, sub := range c.Commands() {
		RegisterCompletions(sub, others)
	}
}
