package etcdconfig

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Change returns the arguments and environment that start etcd with the given settings ("name=value") changed. If etcd has a
// configuration file, they point to copyAt instead, and the caller must write the returned file to that path. Otherwise file is
// nil. In a configuration file, only integers and string values such as URLs and paths can be changed.
func (c *Config) Change(copyAt string, changes ...string) (args, env []string, file []byte) {
	args = slices.Clone(c.process.Args)
	env = slices.Clone(c.process.Env)
	set := func(name, value string, was Setting) {
		switch {
		case was.Source != Flag:
			prefix := variableOf(name) + "="
			env = append(slices.DeleteFunc(env, func(v string) bool { return strings.HasPrefix(v, prefix) }), prefix+value)
		case args[was.arg] == was.Word || strings.HasPrefix(args[was.arg], was.Word+"="):
			args[was.arg] = was.Word + "=" + value
		default:
			args[was.arg] = value
		}
	}
	keys := map[string]any{}
	maps.Copy(keys, c.keys)
	for _, change := range changes {
		name, value, _ := strings.Cut(change, "=")
		if c.File == "" {
			set(name, value, c.given[name])
		} else if at, ok := nested[name]; ok {
			old, _ := keys[at[0]].(map[string]any)
			section := map[string]any{}
			maps.Copy(section, old)
			section[at[1]] = value
			keys[at[0]] = section
		} else {
			delete(keys, c.given[name].Word)
			keys[name] = value
			if number, err := strconv.ParseInt(value, 10, 64); err == nil { // etcd refuses a string where it expects a number
				keys[name] = number
			}
		}
	}
	if c.File == "" {
		return args, env, nil
	}
	set("config-file", copyAt, c.fileSet)
	file, _ = json.Marshal(keys) // all values were decoded from JSON, and JSON is YAML
	return args, env, file
}
