package crontab

import (
	"testing"

	. "github.com/onsi/gomega"
)

func withoutSchedules(entries []Entry, err error) ([]Entry, error) {
	for i := range entries {
		entries[i].Schedule = Schedule{}
	}
	return entries, err
}

func TestEntriesGetTheVariablesAboveThem(t *testing.T) {
	const text = "# nightly\n@reboot root boot\n@daily\troot\tfirst\n PATH = \"/opt/bin: \"\nHOME=$HOME/x\n*/5 1-3 * jan mon,fri etcd A=b second # kept\n"
	NewWithT(t).Expect(withoutSchedules(Parse("/etc/cron.d/etcd", text))).To(Equal([]Entry{
		{Line: 3, User: "root", Command: "first"},
		{Line: 6, User: "etcd", Command: "A=b second # kept", Env: []string{"PATH=/opt/bin: ", "HOME=$HOME/x"}},
	}))
}

func TestAnUnescapedPercentEndsTheCommand(t *testing.T) {
	NewWithT(t).Expect(withoutSchedules(Parse("/var/spool/cron/crontabs/ops", `0 3 * * * save $(date +\%F-%H%M)`))).To(Equal([]Entry{
		{Line: 1, User: "ops", Command: "save $(date +%F-", Input: "H\nM)"},
	}))
}

func TestEntriesAreInTheOrderOfTheDay(t *testing.T) {
	NewWithT(t).Expect(Parse("/etc/crontab", "30 2 * * * root upload\n45 1 * * * root save\n")).To(HaveExactElements(HaveField("Line", 2), HaveField("Line", 1)))
}

func TestAPeriodicScriptRunsAsRoot(t *testing.T) {
	NewWithT(t).Expect(Parse("/etc/cron.daily/etcd", "#!/bin/sh\nsave\n")).To(ConsistOf(And(HaveField("User", "root"), HaveField("Command", "/etc/cron.daily/etcd"))))
}

func TestBadLinesAreNamed(t *testing.T) {
	for line, want := range map[string]string{"0 3 * * * /opt/save": "2: cron requires a user", "0 25 * * * root save": "2: cron rejects the hour"} {
		_, err := Parse("/etc/crontab", "\n"+line+"\n")
		NewWithT(t).Expect(err).To(MatchError(HavePrefix(want)))
	}
}

func TestEtcEnvironmentDoesNotSetThePath(t *testing.T) {
	NewWithT(t).Expect(Environment("PATH=/opt\nexport ETCDCTL_API='3'\n")).To(ConsistOf("ETCDCTL_API=3"))
}
