package starter

import (
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// planBackupJob updates the starter job in the cluster's directory. Its units stay, because they have the user's schedule.
func (u *update) planBackupJob(scriptDir string) error {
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

	var hosts []string
	for _, m := range s.members {
		facts, err := readUserFile(filepath.Join(s.cluster.Name, m.Hostname, layout.StarterJobFacts))
		if err != nil {
			return err
		}
		block := s.backupFactsOf(m)
		u.replaceBlock(facts, block, backupFactsHeader+block)
		if u.changes(script) || u.changes(facts) {
			hosts = append(hosts, quote(m.Hostname))
		}
	}
	if len(hosts) == 0 {
		return nil
	}
	command := u.InstallCommands(scriptDir, s.cluster.Name)
	if len(hosts) < len(s.members) {
		command += " " + strings.Join(hosts, " ")
	}
	u.warn("the backup job has changed; install it:\n  " + command)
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
