package starter

import (
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// planBackupJob updates the starter job in the cluster's directory. Its units stay, because they have the user's schedule.
func (u *update) planBackupJob() error {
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

	var commands []string
	for _, m := range s.members {
		facts, err := readUserFile(filepath.Join(s.cluster.Name, m.Hostname, layout.StarterJobFacts))
		if err != nil {
			return err
		}
		block := s.backupFactsOf(m)
		u.replaceBlock(facts, block, backupFactsHeader+block)
		if u.changes(script) || u.changes(facts) {
			commands = append(commands, m.installCommand())
		}
	}
	if len(commands) > 0 {
		u.warn("the backup job has changed; install it with the function in runbooks/README.md:\n  " + strings.Join(commands, "\n  "))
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
