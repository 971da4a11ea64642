package settings

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestChangesOfAContainerAreJudged(t *testing.T) {
	host := func(fields string) string { return `"HostConfig": {` + fields + `}` }
	port := func(address string) string {
		return host(`"PortBindings": {"2379/tcp": [{"HostIp": "` + address + `", "HostPort": "2379"}]}`)
	}
	network := func(name string) string { return `"NetworkSettings": {"Networks": {"` + name + `": {}}}` }
	inspect := func(fields string) harness.Settings {
		supervision, err := OfContainer("[{" + fields + "}]")
		if err != nil {
			t.Fatal(err)
		}
		return harness.Settings{Hosts: map[string]harness.HostSettings{"m1": {Supervision: supervision}}}
	}
	for _, c := range []struct{ before, after, harmful string }{
		{port("127.0.0.1"), port(""), containerPorts},
		{port("192.0.2.1"), port("::"), containerPorts},
		{"", port("192.0.2.1"), containerPorts},
		{port(""), port("127.0.0.1"), containerPorts},
		{port("192.0.2.1"), port("192.0.2.2"), ""},
		{"", port("127.0.0.1"), ""},
		{network("kv"), network("host"), containerNetwork},
		{network("kv"), network("bridge"), containerNetwork},
		{network("kv") + "," + port(""), network("bridge") + "," + port(""), ""},
		{`"Config": {"User": "1001"}`, `"Config": {"User": "0:0"}`, containerUser},
		{"", `"Config": {"User": "1001"}`, ""},
		{"", host(`"Privileged": true`), containerPrivileges},
		{"", `"Mounts": [{"Source": "/run/docker.sock"}]`, containerPrivileges},
		{host(`"SecurityOpt": ["no-new-privileges:true"]`), "", containerPrivileges},
		{host(`"CapDrop": ["NET_RAW"]`), host(`"CapDrop": ["all"]`), ""},
		{host(`"CapAdd": ["SYS_NICE"]`), "", ""},
	} {
		record := harness.SettingsRecord{Before: inspect(c.before), After: inspect(c.after)}
		changes := Compare(record, nil)
		got := ""
		for _, change := range Harmful(changes) {
			got += change.Setting
		}
		if got != c.harmful || len(changes) == 0 {
			t.Errorf("from {%s} to {%s}: got %+v, want a change with harm in %q", c.before, c.after, changes, c.harmful)
		}
		if left := Harmful(Compare(record, containerSettings)); len(left) > 0 {
			t.Errorf("got %+v, want no harm from a declared change", left)
		}
	}
}
