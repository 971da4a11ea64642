package starter_test

import (
	"os"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	jobScript = "all/opt/etcd-backup/backup.sh"
	jobFacts  = "a/opt/etcd-backup/facts.bash"
)

// withEarlierJob enters a cluster's directory with the job of an earlier release. The cluster's data has moved since.
func withEarlierJob(t *testing.T) (u *updateTest, runbooks string) {
	u = newUpdateTest(t)
	runbooks, err := os.Getwd()
	u.Expect(err).NotTo(HaveOccurred())
	options := drill.Options{Cluster: cluster(t, files{})}
	before, err := drill.ReadCluster(options)
	u.Expect(err).NotTo(HaveOccurred())
	set, err := starter.NewSet(u.earlierRelease(), before)
	u.Expect(err).NotTo(HaveOccurred())
	u.Expect(set.AddBackupJob()).To(ContainElements(jobScript, jobFacts))

	t.Chdir(options.Cluster)
	u.edit("a/etc/etcd.env", `\z`, "ETCD_DATA_DIR=/srv/moved\n")
	u.today, err = setFor(options)
	u.Expect(err).NotTo(HaveOccurred())
	write(t, runbooks+"/backup.conf", set.BackupSettings())
	return u, runbooks
}

func TestUpdateRenewsTheBackupJob(t *testing.T) {
	u, runbooks := withEarlierJob(t)
	u.edit(jobFacts, `\z`, "keep=3\n")
	u.Expect(u.update(runbooks).Problems).NotTo(ContainElement(ContainSubstring("etcd-backup")))
	u.Expect(u.files()[jobScript]).NotTo(ContainSubstring("# earlier"))
	u.Expect(u.files()[jobFacts]).To(And(ContainSubstring("/srv/moved"), HaveSuffix("keep=3\n")))
	u.Expect(u.update(runbooks).Warnings).NotTo(ContainElement(ContainSubstring("install-backup.sh")))

	u.Expect(os.RemoveAll("a/opt")).To(Succeed()) // as for a new member
	u.Expect(u.update(runbooks).Warnings).To(ContainElement(MatchRegexp(`install it:\n  .*/install-backup.sh \S+ a$`)))
	u.Expect(u.files()[jobFacts]).To(ContainSubstring("host='a'"))
}

// releasedTimer is the one that all members had up to version 4.
const releasedTimer = `[Unit]
Description=Back up etcd every six hours

[Timer]
OnCalendar=00/6:00 UTC
# Makes it unlikely that the members load their disks at the same time.
RandomizedDelaySec=15min
Persistent=true

[Install]
WantedBy=timers.target
`

func TestTheMembersTakeTurnsUnlessTheUserHasChosenASchedule(t *testing.T) {
	const timer = "/" + layout.StarterJobTimer
	hourly := strings.Replace(releasedTimer, "00/6:00 UTC", "hourly", 1)
	const turns = "a 00/6:00 UTC, b 02/6:00 UTC, c 04/6:00 UTC"
	for _, c := range []struct {
		timers files // nil: those of init
		want   string
	}{
		{nil, turns},
		{files{"all": releasedTimer}, turns},
		{files{"a": releasedTimer, "b": hourly}, "a 00/6:00 UTC, b hourly, c 04/6:00 UTC"},
		{files{"all": hourly}, "all hourly"},
	} {
		u, runbooks := withEarlierJob(t)
		for _, host := range []string{"a", "b", "c"} {
			if c.timers != nil {
				u.Expect(os.Remove(host + timer)).To(Succeed())
			}
		}
		for dir, text := range c.timers {
			write(t, dir+timer, text)
		}
		u.update(runbooks)

		var got []string
		for _, dir := range []string{"all", "a", "b", "c"} {
			if _, rest, found := strings.Cut(u.files()[dir+timer], "OnCalendar="); found {
				got = append(got, dir+" "+words.FirstLine(rest))
			}
		}
		u.Expect(strings.Join(got, ", ")).To(Equal(c.want))
	}
}

func TestTheJobKnowsTheToolThatReadsASnapshot(t *testing.T) {
	g := NewWithT(t)
	add := func(tools string) (dir string, _ error) {
		dir = cluster(t, files{"cluster.yaml": "etcd-version: 3.6.5\nsystem: {tools: [" + tools + "]}\n"})
		set, err := setFor(drill.Options{Cluster: dir})
		g.Expect(err).NotTo(HaveOccurred())
		_, err = set.AddBackupJob()
		return dir, err
	}
	dir, err := add("/usr/bin/etcdctl, /opt/etcdutl")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(bash(t, dir, "source "+jobFacts+`; echo "${!snapshot_tool}"`)).To(Equal("/opt/etcdutl\n"))

	_, err = add("/usr/bin/etcdctl")
	g.Expect(err).To(MatchError(ContainSubstring("a has no etcdutl")))
}

func TestUpdateSaysThatTheRetentionOfAReleasedJobChanges(t *testing.T) {
	u, runbooks := withEarlierJob(t)
	u.Expect(u.update(runbooks).Warnings).NotTo(ContainElement(ContainSubstring("keep_days")))

	u, runbooks = withEarlierJob(t)
	u.edit(jobScript, `backup.sh, version \d+`, "backup.sh, version 3")
	u.Expect(u.update(runbooks).Warnings).To(ContainElement(ContainSubstring("keep_days")))
}

func TestUpdateNamesNoInstallerThatItDidNotWrite(t *testing.T) {
	for want, prepare := range map[string]func(u *updateTest, runbooks string) string{
		"install-backup.sh is not firedrill's installer": func(_ *updateTest, runbooks string) string {
			write(t, runbooks+"/install-backup.sh", "echo ours\n")
			return runbooks
		},
		"self-contained runbooks have no installer": func(u *updateTest, _ string) string {
			script := t.TempDir() + "/ours.sh"
			write(t, script, u.earlierSingle["ours.sh"])
			return script
		},
	} {
		u, runbooks := withEarlierJob(t)
		outcome, err := u.today.Update([]string{prepare(u, runbooks)})
		u.Expect(err).NotTo(HaveOccurred())
		u.Expect(outcome.Problems).To(ContainElement(ContainSubstring(want)))
		u.Expect(outcome.Warnings).NotTo(ContainElement(ContainSubstring("install it")))
	}
}

func TestUpdateKeepsAnEditedBackupScript(t *testing.T) {
	u, runbooks := withEarlierJob(t)
	edited := u.edit(jobScript, `    record_success\n`, "    record_success\n    notify\n")
	u.Expect(u.update(runbooks).Problems).To(ContainElement(ContainSubstring("backup.sh.new")))
	u.Expect(u.files()[jobScript]).To(Equal(edited))
}

func TestInstallRefusesWhatWouldBreakAJob(t *testing.T) {
	needs.Declare(t, needs.CPU)
	u, runbooks := withEarlierJob(t)
	u.update(runbooks) // adds the installer
	write(t, "key", "")
	write(t, "bin/age", "#!/bin/sh\n")
	write(t, "bin/ssh", "#!/bin/sh\necho ssh was called >&2\nexit 255\n")
	install := func(settings string, args ...string) string {
		write(t, runbooks+"/backup.conf", settings)
		return bash(t, ".", `PATH=$PWD/bin:$PATH; "$@"`, append([]string{runbooks + "/install-backup.sh", "--age-identity", "key"}, args...)...)
	}
	refusal := func(text string) OmegaMatcher {
		return And(ContainSubstring(text), HaveSuffix("exit status 1"), Not(ContainSubstring("ssh was called")))
	}

	const settings = "destination=/mnt/ours\npublic_keys=age1ours\n"
	u.Expect(install(settings, ".")).To(ContainSubstring("c is unreachable: ssh was called"))
	u.Expect(install("destination=\npublic_keys=age1ours\n", ".")).To(refusal("set destination and public_keys"))
	u.Expect(install("destination=/mnt/ours\n# public_keys=age1ours\n", ".")).To(refusal("set destination and public_keys"))
	u.Expect(install(settings+"# AGE-SECRET-KEY-1\n", ".")).To(refusal("has a private key"))
	u.Expect(install(settings, "--age-identity", "absent", ".")).To(refusal("absent is missing"))
	u.Expect(install(settings)).To(refusal("name the cluster's directory"))
	u.Expect(install(settings, "elsewhere")).To(refusal("name the cluster's directory"))
	u.Expect(install(settings, ".", "d")).To(refusal("d is not one of a b c"))
	u.edit(jobFacts, `\z`, "ETCDCTL_USER=root:REDACTED\n")
	u.Expect(install(settings, ".")).To(refusal("/etc/etcd-backup.env"))
}
