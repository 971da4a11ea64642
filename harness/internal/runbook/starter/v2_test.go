package starter_test

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

func TestLossOfV2KeysGetsAWarning(t *testing.T) {
	needs.Declare(t, needs.CPU)
	const config = "name: HOST\ninitial-advertise-peer-urls: http://HOST:2380\ninitial-cluster: " + peers + "\n"
	configFile := func(line string) files {
		return files{unitFile: unit("ExecStart=/usr/bin/etcd --config-file /etc/etcd.yaml"), "HOST/etc/etcd.yaml": config + line}
	}
	disasters := []string{"data-lost", "quorum-lost", "member-lost"}
	for _, c := range []struct {
		name    string
		files   files
		enabled bool
	}{
		{"flag", files{unitFile: unit(start + " --enable-v2")}, true},
		{"flag among others", files{unitFile: unit(start + " --enable-v2 --debug")}, true},
		{"flag with a value", files{unitFile: unit(start + " --enable-v2=1")}, true},
		{"variable", files{envFile: env + `ETCD_ENABLE_V2="true"`}, true},
		{"variable on one host", files{"b/etc/etcd.env": strings.ReplaceAll(env, "HOST", "b") + "ETCD_ENABLE_V2=True"}, true},
		{"configuration file", configFile("enable-v2: true\n"), true},
		{"configuration file with yes", configFile("enable-v2: yes\n"), true},
		{"default", nil, false},
		{"false flag", files{unitFile: unit(start + " --enable-v2=false")}, false},
		{"comment", files{envFile: env + "#ETCD_ENABLE_V2=true"}, false},
		{"false in the configuration file", configFile("enable-v2: false\n"), false},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := cluster(t, c.files)
			for _, disaster := range disasters {
				want := c.enabled && disaster != "member-lost" // a new member gets the v2 keys from the others
				r := generate(t, dir, disaster)
				warnings := r.Warnings
				if got := strings.Contains(strings.Join(warnings, "\n"), "v2 keys"); got != want {
					t.Errorf("%s has the warnings %q, want one about v2 keys: %t", disaster, warnings, want)
				}

				// The setting may be newer than the script, so the script reads the host's files too.
				output := readSettings(t, r, dir, "b", "")
				if got := strings.Contains(output, "serves_v2"); got != c.enabled {
					t.Errorf("%s printed this for a host, want serves_v2: %t\n%s", r.File, c.enabled, output)
				}
			}
		})
	}
}
