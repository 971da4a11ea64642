package starter

import (
	"os"
	"os/exec"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/drill"
)

const (
	jobScript = "all/opt/etcd-backup/backup.sh"
	jobFacts  = "a/opt/etcd-backup/facts.bash"
)

// withEarlierJob enters a cluster's directory with the job of an earlier release. The cluster's data has moved since.
func withEarlierJob(t *testing.T) (u *updateTest, runbooks, installCommands string) {
	u = newUpdateTest(t)
	runbooks, err := os.Getwd()
	u.Expect(err).NotTo(HaveOccurred())
	options := drill.Options{Cluster: cluster(t, files{})}
	before, err := drill.ReadCluster(options)
	u.Expect(err).NotTo(HaveOccurred())
	set, err := before.Starters(u.earlierRelease())
	u.Expect(err).NotTo(HaveOccurred())
	u.Expect(set.AddBackupJob()).To(ContainElements(jobScript, jobFacts))

	t.Chdir(options.Cluster)
	u.edit("a/etc/etcd.env", `\z`, "ETCD_DATA_DIR=/srv/moved\n")
	u.today, err = Load(options)
	u.Expect(err).NotTo(HaveOccurred())
	write(t, "backup.conf", set.BackupSettings())
	return u, runbooks, set.InstallCommands(".", "backup.conf")
}

func TestUpdateRenewsTheBackupJob(t *testing.T) {
	u, runbooks, _ := withEarlierJob(t)
	u.edit(jobFacts, `\z`, "keep=3\n")
	u.Expect(u.update(runbooks).Problems).NotTo(ContainElement(ContainSubstring("etcd-backup")))
	u.Expect(u.files()[jobScript]).NotTo(ContainSubstring("# earlier"))
	u.Expect(u.files()[jobFacts]).To(And(ContainSubstring("/srv/moved"), HaveSuffix("keep=3\n")))
	u.Expect(u.update(runbooks).Warnings).NotTo(ContainElement(ContainSubstring("install_backup")))

	u.Expect(os.RemoveAll("a/opt")).To(Succeed()) // as for a new member
	u.Expect(u.update(runbooks).Warnings).To(ContainElement(MatchRegexp(`README.md:\n  install_backup a .*$`)))
	u.Expect(u.files()[jobFacts]).To(ContainSubstring("host='a'"))
}

func TestUpdateKeepsAnEditedBackupScript(t *testing.T) {
	u, runbooks, _ := withEarlierJob(t)
	edited := u.edit(jobScript, `    record_success\n`, "    record_success\n    notify\n")
	u.Expect(u.update(runbooks).Problems).To(ContainElement(ContainSubstring("backup.sh.new")))
	u.Expect(u.files()[jobScript]).To(Equal(edited))
}

func TestInstallRefusesWhatWouldBreakAJob(t *testing.T) {
	u, _, commands := withEarlierJob(t)
	install := func() string {
		output, _ := exec.Command("bash", "-ec", "ssh() { cat >/dev/null; echo connected; }\n"+commands).CombinedOutput() // the output is checked
		return string(output)
	}
	const blank = "set destination and public_keys in backup.conf\n"
	u.Expect(install()).To(Equal(blank))
	u.edit("backup.conf", "destination=", "destination=/mnt/ours")
	u.Expect(install()).To(Equal(blank))
	u.edit("backup.conf", "public_keys=", "public_keys=age1ours")
	u.Expect(install()).To(MatchRegexp(`^(connected\n){12}$`))

	u.edit(jobFacts, `\z`, "ETCDCTL_USER=root:REDACTED\n")
	u.Expect(install()).To(And(ContainSubstring("/etc/etcd-backup.env"), Not(ContainSubstring("connected"))))
}
