package firstboot

import (
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// keptSettings are the patterns of Patroni's settings that decide how it uses etcd and chooses a primary. The others may need
// what only the user's nodes have: memory, extensions, backup tools, certificates and a watchdog.
var keptSettings = []string{
	"name", "scope", "namespace", "etcd3.*", "tags.*",
	"postgresql.authentication.*.username", "postgresql.authentication.*.password",
	"*postgresql.use_pg_rewind", "*postgresql.use_slots", "*postgresql.remove_data_directory_on_*",
	"bootstrap.dcs.ttl", "bootstrap.dcs.loop_wait", "bootstrap.dcs.*_timeout", "bootstrap.dcs.maximum_lag_on_*",
	"bootstrap.dcs.check_timeline", "bootstrap.dcs.synchronous_*", "bootstrap.dcs.failsafe_mode", "bootstrap.dcs.member_slots_ttl",
}

// testSettings returns the settings with which a node runs a small database that trusts every host of the drill.
func testSettings(p layout.PatroniNode, machines []layout.Member) map[string]any {
	_, port := p.Address("postgresql")
	_, apiPort := p.Address("restapi")
	settings := map[string]any{
		"restapi.listen": "0.0.0.0:" + apiPort, "restapi.connect_address": p.Hostname + ":" + apiPort,
		"postgresql.listen": "0.0.0.0:" + port, "postgresql.connect_address": p.Hostname + ":" + port,
		"postgresql.data_dir": p.DataDir(), "postgresql.bin_dir": patroniLibrary + ".bin", "postgresql.pgpass": "/var/tmp/" + p.Unit + ".pgpass",
		"postgresql.pg_hba": []string{"local all all trust", "local replication all trust", "host all all all trust", "host replication all all trust"},
		"postgresql.authentication.replication.username": "replicator",
		"postgresql.basebackup.checkpoint":               "fast",
		"postgresql.parameters.shared_buffers":           "32MB",
		"bootstrap.initdb":                               []string{"data-checksums", "no-sync"},
		"bootstrap.dcs.ttl":                              30, // Patroni's default; it cannot bootstrap without this section
		"watchdog.mode":                                  "off",
	}
	if p.RunsAs != "postgres" { // only that user can write to Debian's directory
		settings["postgresql.parameters.unix_socket_directories"] = "/tmp"
	}
	for key, value := range p.Settings {
		isKept := slices.ContainsFunc(keptSettings, func(pattern string) bool { matches, _ := path.Match(pattern, key); return matches })
		switch {
		case !isKept, strings.Contains(key, ".parameters."):
		case strings.HasSuffix(key, "name"), strings.HasSuffix(key, "password"), !strings.Contains(key, "."):
			settings[key] = value
		default:
			settings[key] = &yaml.Node{Kind: yaml.ScalarNode, Value: value} // it may be a number or a boolean
		}
	}
	if p.TrustsSystemCAs() {
		settings["etcd3.cacert"] = layout.PatroniCA
	}
	useMembers(settings, p, machines)
	return settings
}

// useMembers gives Patroni the members' URLs, unless all its endpoints are members. A drill has no load balancer, and knows
// only the names in the cluster directory.
func useMembers(settings map[string]any, p layout.PatroniNode, machines []layout.Member) {
	isOther := func(endpoint string) bool {
		return !slices.ContainsFunc(machines, func(m layout.Member) bool { return m.Serves(endpoint, p.Hostname) })
	}
	if len(p.Endpoints) > 0 && !slices.ContainsFunc(p.Endpoints, isOther) {
		return
	}
	for _, key := range []string{"host", "port", "url", "proxy", "srv", "use_proxies"} {
		delete(settings, "etcd3."+key)
	}
	var hosts []string
	for _, m := range machines {
		if u, err := url.Parse(m.ClientURL); err == nil && u.Host != "" {
			hosts = append(hosts, u.Host)
			settings["etcd3.protocol"] = u.Scheme
		}
	}
	settings["etcd3.hosts"] = hosts
	if p.EtcdUser != "" {
		settings["etcd3.username"] = p.EtcdUser
		settings["etcd3.password"] = p.EtcdPassword
	}
}

// testSettingsFiles returns the files that replace a node's settings, and a drop-in without the variables that would override them.
func testSettingsFiles(p layout.PatroniNode, machines []layout.Member) (files []layout.File, err error) {
	settings := testSettings(p, machines)
	text, err := yaml.Marshal(nested(settings))
	if err != nil {
		return nil, err
	}

	dropIn := overrides
	for _, variable := range slices.Sorted(maps.Keys(p.Variables)) {
		if _, isOwn := settings[p.Variables[variable]].(*yaml.Node); !isOwn {
			dropIn += "UnsetEnvironment=" + variable + "\n"
		}
	}
	names := p.SettingsFiles
	if len(names) == 0 {
		names = []string{patroniLibrary + "/" + p.Unit + ".yml"}
		dropIn += "ExecStart=\nExecStart=/usr/bin/patroni " + names[0] + "\n"
	}
	for _, name := range names {
		files = append(files, layout.File{Path: name, Mode: 0o644, Content: text})
	}
	return append(files, layout.File{Path: "/usr/lib/systemd/system/" + p.Unit + ".d/zz-test-database.conf", Mode: 0o644, Content: []byte(dropIn)}), nil
}

// nested turns the keys "a.b" into mappings.
func nested(flat map[string]any) map[string]any {
	top := map[string]any{}
	sections := map[string]map[string]any{}
	for key, value := range flat {
		if section, rest, found := strings.Cut(key, "."); found {
			if sections[section] == nil {
				sections[section] = map[string]any{}
			}
			sections[section][rest] = value
		} else {
			top[key] = value
		}
	}
	for name, section := range sections {
		top[name] = nested(section)
	}
	return top
}
