package main

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
)

// The formats of results. Each command takes text, and those that mean something for it.
const (
	formatText     = "text"
	formatWide     = "wide" // text with more columns
	formatJSON     = "json"
	formatYAML     = "yaml" // with the keys of JSON
	formatMarkdown = "markdown"
)

// output is the flag -o of a command: how it prints its result.
type output struct {
	app    *app
	out    io.Writer // of the app
	json   *bool
	takes  []string
	format string
}

// outputFlags adds -o with these formats besides text, and --json and --markdown, which are older and mean the same.
// For YAML a command prints JSON too, and what it writes is converted.
func (a *app) outputFlags(c *cobra.Command, json *bool, formats ...string) *output {
	o := &output{app: a, out: a.out, json: json, takes: append([]string{formatText}, formats...), format: formatText}
	f := c.Flags()
	f.VarP(o, "output", "o", "print the result as "+strings.Join(o.takes[:len(formats)], ", ")+" or "+formats[len(formats)-1])
	completes(c, "output", cobra.FixedCompletions(o.takes, cobra.ShellCompDirectiveNoFileComp))
	for _, format := range []string{formatJSON, formatMarkdown} {
		if !slices.Contains(formats, format) {
			continue
		}
		f.BoolFunc(format, "the same as -o "+format, func(is string) error {
			wanted, err := strconv.ParseBool(is)
			switch {
			case err != nil || !wanted:
				return err
			case f.Changed("output") && o.format != format:
				return fmt.Errorf("the output is %s already", o.format)
			}
			return f.Set("output", format)
		})
	}
	return o
}

func (o *output) String() string { return o.format }

// Type is the name of the value in the help.
func (o *output) Type() string { return "format" }

// Set chooses the format.
func (o *output) Set(format string) error {
	if !slices.Contains(o.takes, format) {
		return fmt.Errorf("it takes %s", strings.Join(o.takes, ", "))
	}
	o.format, o.app.out = format, o.out
	*o.json = format == formatJSON || format == formatYAML
	if format == formatYAML {
		o.app.out = &yamlWriter{to: o.out}
	}
	return nil
}

// sameAs is the type of --json and --markdown, which set -o.
const sameAs = "boolfunc"

// quietFlag adds --quiet to a command that shows its progress.
func (a *app) quietFlag(c *cobra.Command) {
	c.Flags().BoolVarP(&a.quiet, "quiet", "q", false, "print no progress, only the result and errors")
}

// verboseFlag adds --verbose to a command that shows a drill.
func (a *app) verboseFlag(c *cobra.Command) {
	c.Flags().BoolVarP(&a.verbose, "verbose", "v", false, "on a terminal, print every event and every finding, as in a file or a pipe")
}
