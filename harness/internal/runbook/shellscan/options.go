package shellscan

import (
	"slices"
	"strings"
)

// Option is one flag with its value. Combined short flags are split, so -iu yields -i and -u.
type Option struct{ Flag, Value string }

// Options are the flags of a command line, in their order.
type Options []Option

// Has reports whether one of these flags is given.
func (all Options) Has(flags ...string) bool { return len(all.Values(flags...)) > 0 }

// Value returns the last value of these flags, or "".
func (all Options) Value(flags ...string) string { return Last(all.Values(flags...)) }

// Values returns each value of these flags.
func (all Options) Values(flags ...string) (values []string) {
	for _, o := range all {
		if slices.Contains(flags, o.Flag) {
			values = append(values, o.Value)
		}
	}
	return values
}

// read adds the flags in args[0], consuming args[1] if it is a flag's value. It returns args starting at the last word
// consumed.
func (all *Options) read(args []string, takesValue func(flag string) bool) []string {
	flag, value, joined := strings.Cut(args[0], "=")
	if letters := args[0][1:]; isShort(args[0]) && len(flag) != len("-v") {
		for len(letters) > 1 && !takesValue("-"+letters[:1]) {
			*all = append(*all, Option{Flag: "-" + letters[:1]})
			letters = letters[1:]
		}
		flag = "-" + letters[:1]
		value = letters[1:]
		joined = len(letters) > 1
	}
	if !joined && len(args) > 1 && takesValue(flag) {
		args = args[1:]
		value = args[0]
	}
	*all = append(*all, Option{flag, value})
	return args
}

// among returns a function that reports whether a word is in a space-separated list.
func among(list string) func(string) bool {
	return func(word string) bool { return slices.Contains(strings.Fields(list), word) }
}
