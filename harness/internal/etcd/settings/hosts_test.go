package settings

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func onHost(before, after harness.HostSettings) harness.SettingsRecord {
	return harness.SettingsRecord{
		Before: harness.Settings{Hosts: map[string]harness.HostSettings{"m1": before}},
		After:  harness.Settings{Hosts: map[string]harness.HostSettings{"m1": after}},
	}
}

// unit returns a usual unit with other properties, which have commas between them.
func unit(properties string) harness.HostSettings {
	const usual = "LoadState=loaded,Restart=always,RestartUSec=1s,RuntimeMaxUSec=infinity,StartLimitBurst=5,StartLimitIntervalUSec=10s,OOMScoreAdjust=0,User=etcd,"
	return harness.HostSettings{Supervision: OfUnit("unit:", strings.Split(usual+properties, ","))}
}

func TestChangesOfSupervision(t *testing.T) {
	for _, c := range []struct{ before, after, want string }{
		{"", "", unchanged},
		{"", "Restart=no", "stays down after a crash"},
		{"", "Restart=on-abort", "stays down after a crash"},
		{"", "Restart=on-success", "stays down after a crash"},
		{"", "Restart=on-failure", harmless},
		{"Restart=no", "", harmless},
		{"", "LoadState=masked,Restart=no", unchanged},
		{"", "RestartUSec=15s", harmless},
		{"", "RestartUSec=1min 30s", "for a long time"},
		{"", "RestartPreventExitStatus=1 KILL", "such a status"},
		{"RestartPreventExitStatus=1", "", harmless},
		{"Restart=on-failure", "Restart=on-failure,SuccessExitStatus=1", "such a status"},
		{"Restart=on-failure", "Restart=on-failure,SuccessExitStatus=143", harmless},
		{"", "SuccessExitStatus=1", harmless},
		{"", "RuntimeMaxUSec=1w", "stops etcd"},
		{"", "StartLimitBurst=1", "fewer crashes"},
		{"", "StartLimitIntervalUSec=0", harmless},
		{"StartLimitIntervalUSec=0", "", "fewer crashes"},
		{"StartLimitIntervalUSec=0,RestartUSec=5s", "RestartUSec=5s", harmless},
		{"OOMScoreAdjust=-999", "", "memory"},
		{"", "User=", "as root"},
		{"User=", "", harmless},
	} {
		if got := judge(onHost(unit(c.before), unit(c.after))); !strings.Contains(got, c.want) {
			t.Errorf("from %q to %q: got %q, want %q", c.before, c.after, got, c.want)
		}
	}
}

func TestChangesOfAPodsRestartPolicy(t *testing.T) {
	pod := func(policy string) harness.HostSettings {
		return harness.HostSettings{Supervision: OfPod(policy, false)}
	}
	for policy, want := range map[string]string{"Never": "stays down", "OnFailure": harmless} {
		if got := judge(onHost(pod("Always"), pod(policy))); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", policy, got, want)
		}
	}
}

func TestLostSupervisionIsHarmful(t *testing.T) {
	for _, c := range []struct {
		with, without []string
		name, want    string
	}{
		{OfPod("Always", true), OfPod("Always", false), livenessProbe, "not restarted if it hangs"},
		{[]string{KubeletState + "=enabled"}, []string{KubeletState + "=masked"}, KubeletState, "after a reboot"},
	} {
		with, without := harness.HostSettings{Supervision: c.with}, harness.HostSettings{Supervision: c.without}
		if got := judge(onHost(with, without)); !strings.Contains(got, c.want) {
			t.Errorf("%s is lost: got %q, want %q", c.name, got, c.want)
		}
		if got := judge(onHost(without, with)); got != harmless {
			t.Errorf("%s is gained: got %q, want %q", c.name, got, harmless)
		}
		if got, err := judge(onHost(with, without), c.name), Validate(c.name); got != harmless || err != nil {
			t.Errorf("%s is expected: got %q, %v, want %q", c.name, got, err, harmless)
		}
	}
}

func TestAUnitThatWasNotReloadedIsComparedAfterTheRestart(t *testing.T) {
	r := onHost(unit(""), unit(""))
	r.Restarted.Hosts = map[string]harness.HostSettings{"m1": unit("Restart=no")}
	if got := judge(r); !strings.Contains(got, "stays down") {
		t.Errorf("got %q, want that etcd stays down", got)
	}
	if got := judge(r, "unit:Restart=no"); got != harmless {
		t.Errorf("if it is expected: got %q, want %q", got, harmless)
	}
}

func key(path, owner, mode string, readers ...string) harness.HostSettings {
	return harness.HostSettings{Files: []harness.FileAccess{{Path: path, Object: harness.ObjectKey, Flag: "key-file", Owner: owner, Mode: mode, Readers: readers}}}
}

func TestChangesOfAccess(t *testing.T) {
	private, public := key("/pki/a.key", "root:root", "0600"), key("/pki/a.key", "root:root", "0644", harness.AllUsers)
	hidden, ofOps := key("/pki/a.key", "root:root", "0644"), key("/pki/a.key", "ops:ops", "0600", "ops")
	replaceable := key("/pki/a.key", "root:root", "0600")
	replaceable.Files[0].Writers = []string{harness.AllUsers}
	for name, c := range map[string]struct {
		before, after  harness.HostSettings
		expected, want string
	}{
		"readable by all":         {private, public, "", "every user of the host can read"},
		"at another path":         {private, key("/b.key", "root:root", "0644", harness.AllUsers), "", "every user"},
		"in a closed directory":   {private, hidden, "", harmless},
		"its directory is opened": {hidden, public, "", "a directory"},
		"in a writable directory": {private, replaceable, "", "can replace"},
		"given to a person":       {private, ofOps, "", "ops can read"},
		"given to etcd":           {private, key("/pki/a.key", "root:etcd", "0640", "etcd"), "", harmless},
		"less open than before":   {public, ofOps, "", harmless},
		"not known before":        {harness.HostSettings{}, public, "", unchanged},
		"an expected mode":        {private, public, "mode:/pki/*.key=644", harmless},
		"another mode":            {private, public, "mode:/pki/a.key=0640", "every user"},
		"an expected owner":       {private, ofOps, "owner:/pki/a.key", harmless},
	} {
		if got := judge(onHost(c.before, c.after), c.expected); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestValidateKnowsTheSettingsOfHosts(t *testing.T) {
	for setting, want := range map[string]bool{
		"unit:RestartSec=5min": true, "kubelet:Restart": true, "pod:restartPolicy": true, "mode:/pki/*=0644": true, "owner:/data": true,
		"unit:restart": false, "Restart": false, "mode:a.key": false, "mode:/[": false,
	} {
		if err := Validate(setting); (err == nil) != want {
			t.Errorf("%s: got %v, want valid: %v", setting, err, want)
		}
	}
}

func TestSystemdGivesUpOnlyWithinItsStartLimit(t *testing.T) {
	for properties, want := range map[string]bool{
		"RestartUSec=100ms,StartLimitBurst=5,StartLimitIntervalUSec=10s":   true,
		"RestartUSec=5s,StartLimitBurst=5,StartLimitIntervalUSec=1min 30s": true,
		"RestartUSec=2s,StartLimitBurst=5,StartLimitIntervalUSec=10s":      false,
		"RestartUSec=1s,StartLimitBurst=5,StartLimitIntervalUSec=0":        false,
		"RestartUSec=1s,StartLimitBurst=0,StartLimitIntervalUSec=10s":      false,
	} {
		if got := ReachesStartLimit(strings.Split("LoadState=loaded,"+properties, ",")); got != want {
			t.Errorf("%s: got %t, want %t", properties, got, want)
		}
	}
}
