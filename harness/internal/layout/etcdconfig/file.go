package etcdconfig

import (
	"encoding/json"
	"fmt"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// nested maps flag names to their section and key, for settings that are nested in the configuration file. etcd ignores these
// settings at the top level.
var nested = func() map[string][2]string {
	const client, peer = "client-transport-security", "peer-transport-security"
	keys := map[string][2]string{
		"client-cert-allowed-hostname":      {client, "allowed-hostname"},
		"peer-cert-allowed-hostname":        {peer, "allowed-hostname"},
		"peer-cert-allowed-cn":              {peer, "allowed-cn"},
		"peer-skip-client-san-verification": {peer, "skip-client-san-verification"},
	}
	for key := range strings.FieldsSeq("cert-file key-file client-cert-file client-key-file client-cert-auth trusted-ca-file auto-tls") {
		keys[key] = [2]string{client, key}
		keys["peer-"+key] = [2]string{peer, key}
	}
	return keys
}()

// flagOnly matches the flags for which the file has no key of the same name. etcd ignores such a key.
var flagOnly = lazyregexp.New(`^((client|peer)-crl-file|raft-(read|write)-timeout|socket-reuse-.*)$`)

func (c *Config) readFile() error {
	text, err := c.process.ReadFile(c.File)
	if err != nil {
		return err
	}
	if err := decode(text, &c.keys); err != nil {
		return err
	}
	for key, value := range c.keys {
		name := strings.ToLower(key) // etcd reads the file by encoding/json, which ignores case
		if _, misplaced := nested[name]; !misplaced && !flagOnly.MatchString(name) && !strings.HasSuffix(name, "-transport-security") {
			c.setFromFile(name, key, value)
		}
	}
	for name, at := range nested {
		section, _ := c.keys[at[0]].(map[string]any)
		c.setFromFile(name, at[1], section[at[1]])
	}
	return nil
}

// Keys returns the content of the configuration file, or nil without one.
func (c *Config) Keys() map[string]any { return c.keys }

// Misplaced returns the keys at the top of the configuration file that belong into a section, each with its "SECTION.KEY".
func (c *Config) Misplaced() map[string]string {
	misplaced := map[string]string{}
	for key := range c.keys {
		if at, ok := nested[key]; ok {
			misplaced[key] = at[0] + "." + at[1]
		}
	}
	return misplaced
}

func (c *Config) setFromFile(name, key string, value any) {
	if text := format(value); text != "" {
		c.given[name] = Setting{Value: text, Source: File, Word: key}
	}
}

// format writes a value of the file as a flag would have it.
func format(value any) string {
	switch v := value.(type) {
	case nil:
		return ""
	case []any:
		items := make([]string, len(v))
		for i, item := range v {
			items[i] = format(item)
		}
		return strings.Join(items, ",")
	case map[string]any:
		text, _ := json.Marshal(v) // it was decoded from JSON
		return string(text)
	}
	return fmt.Sprint(value)
}

// decode reads YAML with etcd's library, and keeps large numbers exact.
func decode(text []byte, into any) error {
	return yaml.Unmarshal(text, into, func(d *json.Decoder) *json.Decoder { d.UseNumber(); return d })
}
