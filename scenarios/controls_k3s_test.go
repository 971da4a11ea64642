package scenarios

import "github.com/etcd-firedrill/firedrill/harness"

func carelessK3s() []Control {
	return []Control{
		{Name: "k3s-older-snapshot", Summary: "the restore path points to the second-newest snapshot",
			Catches:  "cut-at-snapshot",
			Scenario: withMistakes(k3sClusterReset(), instead("fetch the snapshot to m1", harness.FetchBackup{To: "/root/snapshot.db", Back: 1}))},
		{Name: "k3s-started-empty", Summary: "m1's data is moved aside, but no snapshot is restored",
			Catches:  "cut-at-snapshot",
			Scenario: withMistakes(k3sClusterReset(), instead("restore the snapshot on m1", harness.Script("ls -l /root/snapshot.db")))},
		{Name: "k3s-third-server-forgotten", Summary: "m2 joins, and the recovery stops at two servers",
			Catches:  "members-are",
			Scenario: withMistakes(k3sClusterReset(), until("promote the learner on m2"))},
	}
}
