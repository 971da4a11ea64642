package layout

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// PatroniSettings has Patroni's local settings by their path, such as "etcd3.hosts". Commas join the values of a list.
type PatroniSettings map[string]string

// HasSection reports whether any setting is below a key.
func (s PatroniSettings) HasSection(key string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(s)), func(name string) bool { return strings.HasPrefix(name, key+".") })
}

// readPatroniSettings reads a file or the YAML files of a directory, and then the variables. See Config in Patroni's config.py.
func (n *node) readPatroniSettings(name string, env map[string]string) (PatroniSettings, error) {
	var files []File
	if f, found := n.file(name); found {
		files = []File{f}
	} else if name != "" {
		files = slices.Concat(n.glob(name+"/*.yml"), n.glob(name+"/*.yaml"))
		slices.SortFunc(files, func(a, b File) int { return strings.Compare(a.Path, b.Path) })
	}
	const whole = "PATRONI_CONFIGURATION"
	if len(files) == 0 && env[whole] != "" {
		files = []File{{Path: whole, Content: []byte(env[whole])}}
		env = nil
	}

	s := PatroniSettings{}
	for _, f := range files {
		var top yaml.Node
		if yaml.Unmarshal(f.Content, &top) != nil {
			return nil, fmt.Errorf("%s is not valid YAML", f.Path) // the library's message may quote a secret
		}
		for _, document := range top.Content {
			s.add("", document, 0)
		}
	}
	for variable, value := range env {
		if key, found := strings.CutPrefix(variable, "PATRONI_"); found && value != "" && variable != whole {
			s.addVariable(strings.ToLower(key), value)
		}
	}
	if len(files) == 0 && name != "" && s["scope"] == "" {
		return nil, fmt.Errorf("%s is missing", path.Clean(name))
	}
	return s, nil
}

// maxPatroniDepth ends a loop of YAML aliases. The deepest setting is bootstrap.dcs.postgresql.parameters.NAME.
const maxPatroniDepth = 7

// add sets key, or the settings below it. A null removes them.
func (s PatroniSettings) add(key string, value *yaml.Node, depth int) {
	switch value = cmp.Or(value.Alias, value); {
	case depth > maxPatroniDepth:
	case value.Tag == "!!null":
		maps.DeleteFunc(s, func(name, _ string) bool { return strings.HasPrefix(name+".", key+".") })
	case value.Kind == yaml.MappingNode:
		for pair := range slices.Chunk(value.Content, 2) {
			below := strings.TrimPrefix(key+"."+pair[0].Value, ".")
			if pair[0].Tag == "!!merge" {
				below = key
			}
			s.add(below, pair[1], depth+1)
		}
	case value.Kind == yaml.SequenceNode:
		var items []string
		for _, item := range value.Content {
			items = append(items, cmp.Or(item.Alias, item).Value)
		}
		s[key] = strings.Join(items, ",")
	default:
		s[key] = value.Value
	}
}

// addVariable sets the setting that a variable stands for. key is its name in lower case, without "patroni_".
func (s PatroniSettings) addVariable(key, value string) {
	switch section, name, _ := strings.Cut(key, "_"); {
	case name == "":
	case slices.Contains([]string{"superuser", "replication", "rewind"}, section):
		key = "postgresql.authentication." + section + "." + name
	case section == "restapi" && (name == "username" || name == "password"):
		key = "restapi.authentication." + name
	default:
		key = section + "." + name
	}
	if strings.HasSuffix(key, ".hosts") && strings.HasPrefix(value, "[") {
		value = strings.Trim(value, "[]")
	}
	s[key] = value
}
