package layout

import (
	"cmp"
	"fmt"
	"maps"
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

// IsOn reports whether a setting is true.
func (s PatroniSettings) IsOn(key string) bool {
	return slices.Contains([]string{"true", "yes", "on", "1"}, strings.ToLower(s[key]))
}

// readSettings reads a file or the YAML files of a directory, and then the variables: see Config in Patroni's config.py. The
// settings that Patroni keeps in etcd replace bootstrap.dcs, which was only their first version.
func (p *PatroniNode) readSettings(n *node, env map[string]string) error {
	var files []File
	if f, found := n.file(p.SettingsPath); found {
		files = []File{f}
	} else if p.SettingsPath != "" {
		files = slices.Concat(n.glob(p.SettingsPath+"/*.yml"), n.glob(p.SettingsPath+"/*.yaml"))
		slices.SortFunc(files, func(a, b File) int { return strings.Compare(a.Path, b.Path) })
	}
	for _, f := range files {
		p.SettingsFiles = append(p.SettingsFiles, f.Path)
	}
	const whole = "PATRONI_CONFIGURATION"
	usesWhole := len(files) == 0 && env[whole] != ""
	if usesWhole {
		files = []File{{Path: whole, Content: []byte(env[whole])}}
	}

	p.Settings = PatroniSettings{}
	p.Variables = map[string]string{}
	for _, f := range files {
		if err := p.Settings.addFile("", f); err != nil {
			return err
		}
	}
	for variable, value := range env {
		if key, found := strings.CutPrefix(variable, "PATRONI_"); found && value != "" && variable != whole {
			p.Variables[variable] = settingOfVariable(strings.ToLower(key))
			if strings.HasSuffix(variable, "_HOSTS") {
				value = strings.Join(strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune("[], '\"", r) }), ",")
			}
			if !usesWhole {
				p.Settings[p.Variables[variable]] = value
			}
		}
	}
	if len(files) == 0 && p.SettingsPath != "" && p.Settings["scope"] == "" {
		return fmt.Errorf("%s is missing", p.SettingsPath)
	}

	if dynamic, found := n.file(p.DynamicSettingsFile()); found {
		p.Settings.remove("bootstrap.dcs")
		return p.Settings.addFile("bootstrap.dcs", dynamic)
	}
	return nil
}

// addFile adds the settings of a file below a key.
func (s PatroniSettings) addFile(key string, f File) error {
	var top yaml.Node
	if yaml.Unmarshal(f.Content, &top) != nil {
		return fmt.Errorf("%s is not valid YAML", f.Path) // the library's message may quote a secret
	}
	for _, document := range top.Content {
		s.add(key, document, 0)
	}
	return nil
}

// remove removes a setting, or those below it.
func (s PatroniSettings) remove(key string) {
	maps.DeleteFunc(s, func(name, _ string) bool { return strings.HasPrefix(name+".", key+".") })
}

// maxPatroniDepth ends a loop of YAML aliases. The deepest setting is bootstrap.dcs.postgresql.parameters.NAME.
const maxPatroniDepth = 7

// add sets key, or the settings below it. A null removes them.
func (s PatroniSettings) add(key string, value *yaml.Node, depth int) {
	switch value = cmp.Or(value.Alias, value); {
	case depth > maxPatroniDepth:
	case value.Tag == "!!null":
		s.remove(key)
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

// settingOfVariable returns the setting that a variable stands for. name is in lower case, without "patroni_".
func settingOfVariable(name string) string {
	switch section, rest, _ := strings.Cut(name, "_"); {
	case rest == "":
		return name
	case slices.Contains([]string{"superuser", "replication", "rewind"}, section):
		return "postgresql.authentication." + section + "." + rest
	case section == "restapi" && (rest == "username" || rest == "password"):
		return "restapi.authentication." + rest
	default:
		return section + "." + rest
	}
}
