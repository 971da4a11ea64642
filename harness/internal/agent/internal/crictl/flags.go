//go:build linux

package crictl

import (
	"flag"
	"fmt"
	"io"
	"slices"
	"strings"
)

// flags parses arguments as the original's library does (parse.go and flag.go of urfave/cli v2). That builds on package flag, so
// the flags end at the first operand, and -t60 is not -t 60.
type flags struct {
	*flag.FlagSet
	short map[string]string // by the long name
}

func newFlags() flags {
	f := flags{flag.NewFlagSet("crictl", flag.ContinueOnError), map[string]string{}}
	f.SetOutput(io.Discard)
	return f
}

// withShort defines a flag that also has a short name. define is a method of f, such as f.Bool.
func withShort[T any](f flags, define func(name string, value T, usage string) *T, long, short string, value T) *T {
	result := define(long, value, "")
	f.Var(f.Lookup(long).Value, short, "")
	f.short[long] = short
	return result
}

// parse reads the flags. It splits a group such as -aq.
func (f flags) parse(args []string) error {
	for err := f.Parse(args); err != nil; err = f.Parse(args) {
		group := args[max(0, len(args)-f.NArg()-1)] // Parse has consumed the argument that it refuses
		var letters []string
		for _, letter := range strings.TrimPrefix(group, "-") {
			letters = append(letters, "-"+string(letter))
		}
		if len(letters) < 2 || group[0] != '-' || slices.ContainsFunc(letters, func(l string) bool { return f.Lookup(l[1:]) == nil }) {
			return unsupported("%v", err)
		}
		args = slices.Concat(letters, f.Args())
	}
	given := map[string]bool{}
	f.Visit(func(one *flag.Flag) { given[one.Name] = true })
	for long, short := range f.short {
		if given[long] && given[short] {
			return fmt.Errorf("cannot use two forms of the same flag: %s %s", short, long)
		}
	}
	return nil
}

// labels defines --label, and returns the labels that it selects.
func (f flags) labels() func() (map[string]string, error) {
	var pairs []string
	f.Func("label", "", func(list string) error { pairs = append(pairs, strings.Split(list, ",")...); return nil })
	return func() (map[string]string, error) {
		labels := map[string]string{}
		for _, pair := range pairs {
			if strings.Count(pair, "=") != 1 {
				return nil, fmt.Errorf("incorrectly specified label: %s", pair)
			}
			name, value, _ := strings.Cut(strings.TrimSpace(pair), "=")
			labels[name] = value
		}
		return labels, nil
	}
}
