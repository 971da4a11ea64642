package layout

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestAPodSourcesItsMountedFile(t *testing.T) {
	const file = "-- n1/data/vars --\nETCD_NAME=sourced\n"
	for _, command := range []string{". /var/lib/etcd/vars", "[ -f vars ] && source ./vars"} {
		m := loadArchive(t, pod("Directory", "sh", "-c", "set -a; "+command+"; exec etcd")+file).Members[0]
		if m.Name != "sourced" || !slices.Contains(m.Sources, "n1/data/vars") {
			t.Errorf("%s: got the member %s from %v, want the name in the file", command, m.Name, m.Sources)
		}
	}
	for command, want := range map[string]string{
		". /var/lib/etcd/other": "n1/data/other is missing\nhint: copy the file",
		". /data/vars":          "hint: the script may only",
		". ./vars":              "it runs rm",
	} {
		_, err := loadWith(t, nil, pod("Directory", "sh", "-c", command+"; exec etcd")+file+"rm -r member\n")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", command, err, want)
		}
	}
}

func TestCPULimitsAreAccepted(t *testing.T) {
	for _, files := range []string{
		compose(soundService, "cpus: 1"),
		compose(soundService, "deploy: {resources: {limits: {cpus: 1}}}"),
		script("docker run -d --cpus 2 --net host -v /d:/d etcd etcd --data-dir /d"),
	} {
		if _, err := loadWith(t, new(fakeEngine), files); err != nil {
			t.Errorf("%s: %v", files, err)
		}
	}
}

func TestOnlyAProgramBeforeEtcdIsAnEntrypoint(t *testing.T) {
	for line, want := range map[string]bool{"": false, "command: /bin/etcd": false, "command: sh -c 'setup; etcd'": true} {
		if got := loadArchive(t, compose(soundService, line)).Members[0].Container.HasEntrypoint; got != want {
			t.Errorf("%q: got %t, want %t", line, got, want)
		}
	}
}

func TestPrerequisitesOmitWhatEveryHostHas(t *testing.T) {
	c := loadArchive(t, unit(`ExecStart=etcd --data-dir /data
[Unit]
Requires=network-online.target data.mount attach.service
BindsTo=dev-sdb.device
RequiresMountsFor=/logs/etcd
[Install]
WantedBy=multi-user.target
-- n1/etc/systemd/system/logs.mount --
[Mount]`))
	if got, want := fmt.Sprint(c.Members[0].Prerequisites), "[attach.service dev-sdb.device logs.mount]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestOnlyProfilesSetTheVariablesOfALogin(t *testing.T) {
	c := loadArchive(t, unit("ExecStart=etcd")+"-- n1/etc/profile.d/kv.sh --\nexport A=1\n-- n1/etc/default/kv --\nB=1\n-- n1/root/.bashrc --\nC=1\n")
	if got := fmt.Sprint(c.ProfileVariables()); got != "[A C]" {
		t.Errorf("got %s, want [A C]", got)
	}
}
