package config

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/harness/text/yamlfile"
)

// Help says where the defaults of flags come from.
const Help = "A flag that you omit is read from an environment variable, such as FIREDRILL_ETCD_BIN for --etcd-bin, or else from the\n" +
	"configuration file: firedrill/config.yaml in XDG_CONFIG_HOME (~/.config), or the file that FIREDRILL_CONFIG\n" +
	"points to. Its keys are flags, and its sections are commands:\n\n" +
	"  runtime: process\n" +
	"  policy:\n" +
	"    repeat: 10\n\n" +
	"Some flags work only on the command line, such as --dry-run and --keep: `firedrill help configuration` lists them.\n\n" +
	"An empty flag, variable or key is an error if it would disable a check or the runbook, or select a different etcd."

// FileVariable may name the configuration file.
const FileVariable = "FIREDRILL_CONFIG"

// setting is a flag value from a source other than the command line.
type setting struct {
	values []string // nil: the variable or the key has no value
	from   string   // the variable, or the line of the file
	file   bool
}

func (s setting) isEmpty() bool { return len(s.values) == 0 || slices.ContainsFunc(s.values, IsEmpty) }

// Apply sets the omitted flags of c from the environment and the configuration file. It returns each flag with its origin, as
// in "--rate from variable FIREDRILL_RATE". An empty variable or key is an error, unless the flag may be empty.
func Apply(c *cobra.Command) (applied []string, err error) {
	if len(flagsOf(c)) == 0 {
		return nil, nil
	}
	all := settings{}
	err = all.readFile(c)
	var empty []*pflag.Flag
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if err == nil {
			err = refuseFormerVariable(c, f)
		}
		if s, ok := readVariable(VariableOf(f.Name), f); ok {
			all.put(f.Name, s)
		}
		s, ok := all[f.Name]
		if !ok || !Settable(f) || f.Changed {
			return
		}
		if s.isEmpty() {
			empty = append(empty, f)
			return
		}
		refused := s.apply(c, f) // even after an error, because a run needs its --plan and --out to record its attempt
		if err == nil {
			err = refused
		}
		if err == nil {
			applied = append(applied, fmt.Sprintf("--%s from %s", f.Name, s.from))
		}
	})
	if err != nil {
		return applied, err
	}
	for _, f := range empty { // checked last, because mayBeEmpty depends on other flags
		s := all[f.Name]
		if !mayBeEmpty(c, f.Name) {
			return applied, fmt.Errorf("%s: %w", s.from, EmptyError("the value of --"+f.Name))
		}
		if err := s.apply(c, f); err != nil {
			return applied, err
		}
	}
	return applied, nil
}

// settings maps flag names to their settings.
type settings map[string]setting

// put adds a setting, overriding any earlier one. A setting without a value never overrides another.
func (all settings) put(flag string, s setting) {
	if _, has := all[flag]; !has || s.values != nil {
		all[flag] = s
	}
}

// readVariable returns the setting of a flag's variable, if that is set.
func readVariable(variable string, f *pflag.Flag) (s setting, ok bool) {
	value, ok := os.LookupEnv(variable)
	s.from = "variable " + variable
	switch _, many := f.Value.(pflag.SliceValue); {
	case IsEmpty(value):
	case many:
		s.values = strings.Fields(value)
	default:
		s.values = []string{value}
	}
	return s, ok
}

// inFile marks flags that the file has set.
const inFile = "firedrill_in_file"

func (s setting) apply(c *cobra.Command, f *pflag.Flag) error {
	if s.values == nil {
		return nil
	}
	if len(s.values) != 1 && !isList(f) {
		return fmt.Errorf("%s: --%s accepts one value, but got %d", s.from, f.Name, len(s.values))
	}
	for _, value := range s.values {
		if f.Value.Type() == "bool" {
			if is, ok := yamlfile.Bool(value); ok {
				value = strconv.FormatBool(is)
			} else if _, err := strconv.ParseBool(value); err != nil {
				return hint.Add(fmt.Errorf("%s: %s cannot be %q", s.from, f.Name, value), "use true or false")
			}
		}
		if err := c.Flags().Set(f.Name, value); err != nil {
			return usage.FlagError(c, fmt.Errorf("%s: %w", s.from, err))
		}
	}
	if s.file {
		return c.Flags().SetAnnotation(f.Name, inFile, nil)
	}
	return nil
}

// Set replaces the values of a flag of c with values from a plan. from is the location of the plan's key, for error messages.
func Set(c *cobra.Command, flag string, values []string, from string) error {
	if err := RefuseEmptyKey(flag, values, from); err != nil {
		return err
	}
	f := c.Flags().Lookup(flag)
	if err := refuseContent(f, values); err != nil {
		return fmt.Errorf("%s: %w", from, err)
	}
	if list, ok := f.Value.(replaceable); ok {
		if err := list.Replace(nil); err != nil {
			return err
		}
	}
	delete(f.Annotations, inFile)
	return setting{values: values, from: from}.apply(c, f)
}

// replaceable is implemented by flag values whose Set method appends.
type replaceable interface{ Replace([]string) error }

// Given reports whether a flag was typed or set by a variable, and so was not taken from the file.
func Given(f *pflag.Flag) bool {
	_, file := f.Annotations[inFile]
	return f.Changed && !file
}

// onlyTyped marks a flag that no variable and no file sets for its command.
const onlyTyped = "firedrill_only_typed"

// MarkTypedOnly restricts a newly defined flag to the command line. Flags of the same name in other commands are not affected.
func MarkTypedOnly(f *pflag.Flag) { f.Annotations = map[string][]string{onlyTyped: nil} }

// Settable reports whether a flag can be set from the environment or the configuration file. An alias, such as --markdown for
// -o markdown, cannot, because other commands use the same name for --markdown FILE.
func Settable(f *pflag.Flag) bool {
	if _, marked := f.Annotations[onlyTyped]; marked {
		return false
	}
	return f.Value.Type() != "boolfunc" && !option.Named(f.Name).Is(option.TypedOnly)
}

// flagsOf returns the names of the settable flags of a command and of those below it.
func flagsOf(c *cobra.Command) (names []string) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if Settable(f) {
			names = append(names, f.Name)
		}
	})
	for _, sub := range c.Commands() {
		names = append(names, flagsOf(sub)...)
	}
	return names
}

// VariableOf returns the name of the variable that sets a flag.
func VariableOf(flag string) string {
	return "FIREDRILL_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// Words returns the flags that are set as shell-quoted arguments, omitting the flags in except.
func Words(flags *pflag.FlagSet, except ...string) (line []string) {
	flags.VisitAll(func(f *pflag.Flag) {
		if !f.Changed || slices.Contains(except, f.Name) {
			return
		}
		var values []string
		switch list, many := f.Value.(pflag.SliceValue); {
		case many:
			values = list.GetSlice()
		case f.Value.Type() == "bool":
			line = append(line, "--"+f.Name+"="+f.Value.String())
		case f.Value.Type() == "stringToString":
			pairs, _ := flags.GetStringToString(f.Name)
			for _, name := range slices.Sorted(maps.Keys(pairs)) {
				values = append(values, name+"="+pairs[name])
			}
		default:
			values = []string{f.Value.String()}
		}
		for _, value := range values {
			line = append(line, "--"+f.Name, words.Quote(value))
		}
	})
	return line
}

// EffectiveValues returns the values of a flag. It returns none for a flag that is unset, empty or switched off.
func EffectiveValues(f *pflag.Flag) []string {
	if list, isList := f.Value.(pflag.SliceValue); isList {
		return list.GetSlice()
	}
	text := f.Value.String()
	unset := !f.Changed && text == f.DefValue // a resumed sweep sets flag values without setting Changed
	off := f.Value.Type() == "bool" && text == "false"
	neutral := text == "" || text == option.Named(f.Name).Neutral
	if unset || off || neutral {
		return nil
	}
	return []string{text}
}

// CommandOf returns the identifier of c in the option table. Subcommands, such as manifest run, are not in the table.
func CommandOf(c *cobra.Command) option.Commands {
	return option.Command(strings.TrimPrefix(c.CommandPath(), "firedrill "))
}
