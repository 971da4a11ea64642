package config

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// HarmlessIfEmpty reports whether a flag may be empty in every command.
func HarmlessIfEmpty(flag string) bool { return option.Named(flag).Is(option.MayBeEmpty) }

// mayBeEmpty reports whether an empty value of a flag is harmless for c. The other flags of c must already be set.
func mayBeEmpty(c *cobra.Command, flag string) bool {
	if HarmlessIfEmpty(flag) {
		return true
	}
	if other := c.Flags().Lookup(option.EnabledBy(flag)); other != nil {
		return other.Value.String() == other.DefValue
	}
	if flag == "plan" && c.Name() != "test" { // in other commands, FIREDRILL_PLAN does not decide whether a plan is read
		return !c.Flags().Changed(flag)
	}
	return flag == "label" && c.Name() == "list"
}

// RefuseEmptyKey returns an error if a key in a file is empty but requires a value. from is the key's location.
func RefuseEmptyKey(key string, values []string, from string) error {
	if (setting{values: values}).isEmpty() && !HarmlessIfEmpty(key) {
		return fmt.Errorf("%s: %w", from, EmptyError("the value of "+key))
	}
	return nil
}

// IsEmpty reports whether a value has nothing but white space.
func IsEmpty(value string) bool { return strings.TrimSpace(value) == "" }

// EmptyError returns the error for a value that must not be empty, such as "the value of --runbook".
func EmptyError(what string) error {
	return hint.Add(fmt.Errorf("%s is empty", what), "provide a value, or omit the setting; if the value comes from a shell variable, "+
		"check that the variable is set")
}

// CheckValues returns an error if a flag that must not be empty has an empty value, or a flag for a path has a file's content.
func CheckValues(c *cobra.Command) (err error) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if err == nil {
			err = refuseContent(f, Values(f))
		}
		if err == nil && f.Changed && f.NoOptDefVal == "" && slices.ContainsFunc(Values(f), IsEmpty) && !mayBeEmpty(c, f.Name) {
			err = EmptyError("the value of --" + f.Name)
		}
	})
	return err
}

// Values returns the value of a flag, or each value of a flag that may be repeated.
func Values(f *pflag.Flag) []string {
	if list, many := f.Value.(repeatable); many {
		return list.GetSlice()
	}
	return []string{f.Value.String()}
}

// repeatable is implemented by the values of repeatable flags. firedrill's own flag types implement only this method of
// pflag.SliceValue.
type repeatable interface{ GetSlice() []string }
