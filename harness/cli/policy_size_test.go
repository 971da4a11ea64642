package cli

import "testing"

func TestPolicyMeasuresTheSizeOfTheCluster(t *testing.T) {
	p := newPlanApp(t)
	writeWeeklyCluster(t, "cron: /etc/cron.d/backup")
	for dir, job := range map[string]string{"with-job": "backup-job: {cron: /etc/cron.d/backup, files: [/var/backups/etcd]}\n", "without": ""} {
		writeInput(t, "weekly/cluster.yaml", "database-size: 600MiB\n"+job)
		p.call("init "+dir+" --cluster ./weekly", exitHeld)

		plan := " --plan " + dir + "/firedrill.yaml"
		p.call("policy --dry-run"+plan, exitHeld, "sizes 600 MiB")
		p.call("policy --dry-run --sizes 8MiB"+plan, exitHeld, "sizes 8.0 MiB")
	}

	writeInput(t, "weekly/cluster.yaml", "database-size: 1,5GiB\n")
	p.call(weeklySweep+"--dry-run", exitBroke, `"1,5GiB" is not a size`)
}
