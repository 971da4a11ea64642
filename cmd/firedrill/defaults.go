package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/bastion"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// defaultsHelp says where the defaults of flags come from.
const defaultsHelp = "A variable sets a flag that is not typed: FIREDRILL_ETCD_BIN is --etcd-bin. So does the file\n" +
	"firedrill/config.yaml in XDG_CONFIG_HOME (~/.config), or the one that FIREDRILL_CONFIG names. It has names of flags,\n" +
	"and sections with the names of commands:\n\n" +
	"  runtime: process\n" +
	"  policy:\n" +
	"    runs: 10\n\n" +
	"A typed flag wins, then the variable, then the file. Flags that choose the drills (--all, --label, --shard, --surprise)\n" +
	"or are for one time (--dry-run, --keep, --resume, --skip-step, --interrupt, --allow-unsafe-runbook) must be typed."

const (
	variablePrefix = "FIREDRILL_"
	configVariable = "FIREDRILL_CONFIG"
)

// typedOnly are flags that neither a variable nor the file sets. With a forgotten FIREDRILL_DRY_RUN a pipeline would pass
// without a drill, and with FIREDRILL_KEEP it would wait for Ctrl-C. Completion, whose only flag is --no-descriptions, must
// not need the file.
var typedOnly = []string{
	"help", "version", "no-descriptions", "json", "all", "label", "shard", "surprise", "skip-step", "interrupt", "dry-run", "keep", "resume", "notice", "done", "leave-it", "stop",
	allowUnsafe,
}

// setting is a flag's value that was not typed.
type setting struct {
	values []string
	from   string // the variable, or the line of the file
	file   bool
}

// defaults sets the flags that were not typed by variables and by the file. In a runbook or a game day's shell it does
// nothing, because the FIREDRILL_ variables there are the drill's. Help, completion and clean work with a broken file too.
func (a *app) defaults(c *cobra.Command, _ []string) error {
	switch {
	case os.Getenv(bastion.SocketVariable) != "", c.HasSubCommands(), len(flagsOf(c)) == 0:
		return nil
	case c.Name() == "clean" && !c.Flags().Changed("runtime"):
		return nil
	case c.Parent().Name() == "manifest":
		return nil // its --image is firedrill's, and that of drills may be etcd's
	}
	settings, err := a.configured(c)
	if err != nil {
		return err
	}
	variables(c, settings)
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if s, ok := settings[f.Name]; ok && settable(f) && !f.Changed && err == nil {
			if err = s.apply(c, f); err == nil {
				a.settings = append(a.settings, fmt.Sprintf("--%s by %s", f.Name, s.from))
			}
		}
	})
	return err
}

// inFile marks flags that the file has set.
const inFile = "firedrill_in_file"

func (s setting) apply(c *cobra.Command, f *pflag.Flag) error {
	_, many := f.Value.(pflag.SliceValue)
	if len(s.values) != 1 && !many && f.Value.Type() != "list" {
		return fmt.Errorf("%s: --%s takes one value, but got %d", s.from, f.Name, len(s.values))
	}
	for _, value := range s.values {
		if err := c.Flags().Set(f.Name, value); err != nil {
			return usage.FlagError(c, fmt.Errorf("%s: %w", s.from, err))
		}
	}
	if s.file {
		return c.Flags().SetAnnotation(f.Name, inFile, nil)
	}
	return nil
}

// typedFlag reports whether a flag was typed, or set by a variable.
func typedFlag(flags *pflag.FlagSet, name string) bool {
	f := flags.Lookup(name)
	_, file := f.Annotations[inFile]
	return f.Changed && !file
}

// settable reports whether a flag can be set without being typed. A flag that stands for another, as --markdown for
// -o markdown, cannot: other commands have a --markdown FILE.
func settable(f *pflag.Flag) bool {
	return f.Value.Type() != "boolfunc" && !slices.Contains(typedOnly, f.Name)
}

// flagsOf returns the names of the settable flags of a command and of those below it.
func flagsOf(c *cobra.Command) (names []string) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if settable(f) {
			names = append(names, f.Name)
		}
	})
	for _, sub := range c.Commands() {
		names = append(names, flagsOf(sub)...)
	}
	return names
}

// variableOf returns the name of the variable that sets a flag.
func variableOf(flag string) string {
	return variablePrefix + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// variables adds the settings in the environment.
func variables(c *cobra.Command, settings map[string]setting) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		name := variableOf(f.Name)
		value := os.Getenv(name)
		if value == "" {
			return
		}
		s := setting{values: []string{value}, from: "variable " + name}
		if _, many := f.Value.(pflag.SliceValue); many {
			s.values = strings.Fields(value)
		}
		settings[f.Name] = s
	})
}

// configured returns the settings of the file for a command: of the whole file, then of the command's section, which
// says it more exactly.
func (a *app) configured(c *cobra.Command) (map[string]setting, error) {
	settings := map[string]setting{}
	path, named := os.LookupEnv(configVariable)
	if !named {
		dir, err := os.UserConfigDir()
		if err != nil {
			return settings, nil // there is no home directory
		}
		path = filepath.Join(dir, "firedrill", "config.yaml")
	}
	text, err := os.ReadFile(path)
	if err != nil && (!named || path == "") {
		if errors.Is(err, fs.ErrPermission) { // as with HOME=/root and another user
			a.console.Say("warning: the defaults of flags were not read: %v", err)
		}
		return settings, nil
	}
	if err != nil {
		return nil, hint.Add(fmt.Errorf("read the defaults of flags: %w", err), "%s names the file", configVariable)
	}
	part, err := policy.ReadYAML(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	of := c.Root()
	for part != nil {
		if part.Kind != yaml.MappingNode {
			return nil, fmt.Errorf("%s, line %d: names of flags with their values are wanted", path, part.Line)
		}
		var section *yaml.Node
		var next *cobra.Command
		for i := 0; i < len(part.Content); i += 2 {
			key, value := part.Content[i], part.Content[i+1]
			from := fmt.Sprintf("%s, line %d", path, key.Line)
			if value.Kind == yaml.AliasNode {
				value = value.Alias
			}
			if value.ShortTag() == "!!null" {
				continue // as if it were not there
			}
			if value.Kind == yaml.MappingNode {
				sub, err := usage.Subcommand(of, key.Value)
				if err != nil {
					return nil, fmt.Errorf("%s: %w", from, err)
				}
				if strings.HasPrefix(c.CommandPath()+" ", sub.CommandPath()+" ") {
					section, next = value, sub
				}
				continue
			}
			if slices.Contains(typedOnly, key.Value) {
				return nil, fmt.Errorf("%s: --%s must be typed", from, key.Value)
			}
			if known := flagsOf(of); !slices.Contains(known, key.Value) {
				return nil, fmt.Errorf("%s: %w", from, usage.Unknown("flag", key.Value, known, of.CommandPath()+" --help lists the flags"))
			}
			s := setting{values: []string{value.Value}, from: from, file: true}
			if value.Kind == yaml.SequenceNode {
				s.values = nil
				for _, item := range value.Content {
					s.values = append(s.values, item.Value)
				}
			}
			settings[key.Value] = s
		}
		part, of = section, next
	}
	return settings, nil
}
