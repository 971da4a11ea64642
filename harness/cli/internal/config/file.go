package config

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/harness/text/yamlfile"
)

// readFile adds the settings of the configuration file for a command.
func (all settings) readFile(c *cobra.Command) error {
	path, named := os.LookupEnv(FileVariable)
	if named && path == "" {
		if slices.ContainsFunc(flagsOf(c), func(flag string) bool { return !mayBeEmpty(c, flag) }) {
			return hint.Add(errors.New(FileVariable+" is empty"), "unset it, or set it to %s to read no configuration file", os.DevNull)
		}
		return nil
	}
	if dir, err := os.UserConfigDir(); !named && err == nil { // there may be no home directory
		path = filepath.Join(dir, "firedrill", "config.yaml")
	}
	if _, err := os.Stat(path); err != nil && !named { // there is none, or HOME is another user's
		return nil
	}
	text, err := wholefile.Read(path)
	if err != nil {
		return hint.Add(fmt.Errorf("read the configuration file: %w", err), "%s sets the path of this file", FileVariable)
	}
	top, err := yamlfile.Read(bytes.NewReader(text))
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return all.readSections(c, path, top)
}

// readSections reads the top of the file, and then each section on the way down to c. A deeper section wins. It returns the
// first mistake, and still reads the other keys.
func (all settings) readSections(c *cobra.Command, path string, section *yaml.Node) (mistake error) {
	for owner := c.Root(); section != nil; {
		if section.Kind != yaml.MappingNode {
			return cmp.Or(mistake, fmt.Errorf("%s, line %d: expected a mapping of flag names to values", path, section.Line))
		}
		var deeper *yaml.Node
		var deeperOwner *cobra.Command
		for _, pair := range upgradeSection(section) {
			key, value := pair[0].Value, pair[1]
			from := fmt.Sprintf("%s, line %d", path, pair[0].Line)
			switch known := flagsOf(owner); {
			case value.ShortTag() == "!!null": // a flag without a value, or a section without keys
				all.put(option.UpgradeKey(CommandOf(c), key), setting{from: from, file: true})
			case value.Kind == yaml.MappingNode:
				sub, err := usage.Subcommand(owner, key)
				if err != nil {
					mistake = cmp.Or(mistake, fmt.Errorf("%s: %w", from, err))
					continue
				}
				if strings.HasPrefix(c.CommandPath()+" ", sub.CommandPath()+" ") {
					deeper = value
					deeperOwner = sub
				}
			case option.Named(key).Is(option.TypedOnly):
				mistake = cmp.Or(mistake, fmt.Errorf("%s: --%s can be set only on the command line", from, key))
			case !slices.Contains(known, key) && !isFormerKey(owner, key):
				unknown := words.Unknown("flag", key, slices.Compact(slices.Sorted(slices.Values(known))), usage.FullHelp(owner)+" lists the flags")
				mistake = cmp.Or(mistake, fmt.Errorf("%s: %w", from, unknown))
			default:
				all.put(option.UpgradeKey(CommandOf(c), key), setting{values: valuesOf(value), from: from, file: true})
			}
		}
		section = deeper
		owner = deeperOwner
	}
	return mistake
}

// valuesOf returns the value or the list of a key, and never nil.
func valuesOf(n *yaml.Node) []string {
	if n.Kind != yaml.SequenceNode {
		return []string{n.Value}
	}
	values := []string{}
	for _, item := range n.Content {
		values = append(values, item.Value)
	}
	return values
}
