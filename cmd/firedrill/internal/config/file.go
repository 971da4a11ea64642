package config

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// readFile returns the settings of the configuration file for a command.
func readFile(c *cobra.Command, warn func(string, ...any)) (map[string]setting, error) {
	path, named := os.LookupEnv(FileVariable)
	if dir, err := os.UserConfigDir(); !named && err == nil { // there may be no home directory
		path = filepath.Join(dir, "firedrill", "config.yaml")
	}
	text, err := os.ReadFile(path)
	if err != nil && (!named || path == "") {
		if errors.Is(err, fs.ErrPermission) { // as with HOME=/root and another user
			warn("warning: the defaults of flags were not read: %v", err)
		}
		return nil, nil
	}
	if err != nil {
		return nil, hint.Add(fmt.Errorf("read the defaults of flags: %w", err), "%s names the file", FileVariable)
	}
	top, err := policy.ReadYAML(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return settingsFor(c, path, top)
}

// settingsFor reads the top of the file, and then each section on the way down to c. A deeper section wins.
func settingsFor(c *cobra.Command, path string, section *yaml.Node) (map[string]setting, error) {
	settings := map[string]setting{}
	for owner := c.Root(); section != nil; {
		if section.Kind != yaml.MappingNode {
			return nil, fmt.Errorf("%s, line %d: names of flags with their values are wanted", path, section.Line)
		}
		var deeper *yaml.Node
		var deeperOwner *cobra.Command
		for pair := range slices.Chunk(section.Content, 2) {
			key, value := pair[0].Value, cmp.Or(pair[1].Alias, pair[1])
			from := fmt.Sprintf("%s, line %d", path, pair[0].Line)
			switch known := flagsOf(owner); {
			case value.ShortTag() == "!!null": // as if it were not there
			case value.Kind == yaml.MappingNode:
				sub, err := usage.Subcommand(owner, key)
				if err != nil {
					return nil, fmt.Errorf("%s: %w", from, err)
				}
				if strings.HasPrefix(c.CommandPath()+" ", sub.CommandPath()+" ") {
					deeper, deeperOwner = value, sub
				}
			case slices.Contains(typedOnly, key):
				return nil, fmt.Errorf("%s: --%s must be typed", from, key)
			case !slices.Contains(known, key):
				return nil, fmt.Errorf("%s: %w", from, usage.Unknown("flag", key, known, owner.CommandPath()+" --help lists the flags"))
			default:
				settings[key] = setting{values: valuesOf(value), from: from, file: true}
			}
		}
		section, owner = deeper, deeperOwner
	}
	return settings, nil
}

func valuesOf(n *yaml.Node) (values []string) {
	if n.Kind != yaml.SequenceNode {
		return []string{n.Value}
	}
	for _, item := range n.Content {
		values = append(values, item.Value)
	}
	return values
}
