package starter

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// firstVersionWithKeepDays is also the first whose archives have a cluster ID.
const firstVersionWithKeepDays = 4

// planBackupJob updates the starter job in the cluster's directory. Its service stays, and so does an edited timer.
// installerDir is nil if no directory gets the installer.
func (u *update) planBackupJob(installerDir *directory) error {
	s := u.shared
	if !s.cluster.HasStarterJob() {
		return nil
	}
	script, err := readUserFile(filepath.Join(s.cluster.Name, "all", layout.StarterJobScript))
	if err != nil {
		return err
	}
	if err := u.planBackupScript(script); err != nil {
		return err
	}

	sharedPath := filepath.Join(s.cluster.Name, "all", layout.StarterJobTimer)
	shared, err := readUserFile(sharedPath)
	if err != nil {
		return err
	}
	if shared.exists && !shared.hasOwnSchedule() {
		u.obsolete = append(u.obsolete, sharedPath)
	}

	var hosts []string
	for i, m := range s.members {
		hasNewTimer, err := u.planTimer(i, shared)
		if err != nil {
			return err
		}
		facts, err := readUserFile(filepath.Join(s.cluster.Name, m.Hostname, layout.StarterJobFacts))
		if err != nil {
			return err
		}
		block := s.backupFactsOf(m)
		u.replaceBlock(facts, block, backupFactsHeader+block)
		if u.changes(script) || u.changes(facts) || hasNewTimer {
			hosts = append(hosts, words.ScriptWord(m.Hostname))
		}
	}
	if len(hosts) == 0 {
		return nil
	}
	if script.stamp.version > 0 && script.stamp.version < firstVersionWithKeepDays {
		u.warn("the backup job's retention has changed, so check the room at the destination: besides `keep`, it keeps all archives " +
			"of the last `keep_days` (7) days, and it never removes those of the earlier job")
	}
	return u.askToInstall(installerDir, hosts)
}

// askToInstall says how to bring a changed job onto some hosts.
func (u *update) askToInstall(d *directory, hosts []string) error {
	const changed = "the backup job has changed"
	cluster := u.shared.cluster.Name
	if d == nil {
		u.outcome.Problems = append(u.outcome.Problems, fmt.Sprintf("%s, but self-contained runbooks have no installer; "+
			"`firedrill init NEW_DIRECTORY --cluster %s` writes %s", changed, words.ScriptWord(cluster), installFile))
		return nil
	}

	installer, err := d.read(installFile)
	if err != nil {
		return err
	}
	command := u.InstallCommands(d.path, cluster)
	if len(hosts) < len(u.shared.members) {
		command += " " + strings.Join(hosts, " ")
	}
	if d.has(installer) {
		u.warn(changed + "; install it:\n  " + command)
	} else {
		u.outcome.Problems = append(u.outcome.Problems, fmt.Sprintf("%s, but %s is not firedrill's installer; "+
			"rename that file, update again, and then run: %s", changed, filepath.Join(d.path, installFile), command))
	}
	return nil
}

func (u *update) planBackupScript(f userFile) error {
	if err := refuseNewer(f); err != nil {
		return err
	}
	script, err := u.sources.backupScript()
	if err != nil {
		return err
	}
	if f.exists {
		script = u.chooseCode(f, f.text, script)
	}
	u.write(f, script)
	return nil
}
