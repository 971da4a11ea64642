package config

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// CheckRepeated looks for flags that take one value, but got different ones. It refuses those that decide what is tested,
// because the command would pass without the first value. It warns that the last value of any other applies.
// args are the arguments that c has parsed.
func CheckRepeated(c *cobra.Command, args []string, warn func(format string, args ...any)) error {
	if c.DisableFlagParsing {
		return nil
	}
	last := map[string]string{}
	var overridden []string
	err := c.Flags().ParseAll(args, func(f *pflag.Flag, value string) error {
		earlier, isRepeated := last[f.Name]
		last[f.Name] = value
		if isRepeated && earlier != value && !IsEmpty(earlier) && !addsUp(f) && !slices.Contains(overridden, f.Name) {
			overridden = append(overridden, f.Name)
		}
		return nil
	})

	for _, name := range overridden { // the messages quote no value, because it may be a secret
		if !HarmlessIfEmpty(name) {
			return hint.Add(fmt.Errorf("--%s accepts one value, but got several", name), "remove all but one, or run one command for each value")
		}
		warn("warning: --%s got several values, and only the last one applies", name)
	}
	return err
}

// addsUp reports whether a flag keeps all of its values.
func addsUp(f *pflag.Flag) bool { return isList(f) || f.Value.Type() == "stringToString" }

func isList(f *pflag.Flag) bool {
	_, isSlice := f.Value.(pflag.SliceValue)
	return isSlice || f.Value.Type() == "list" || f.Value.Type() == "stringArray"
}
