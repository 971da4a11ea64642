package team

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	restoreHint = "Stop etcd everywhere and move the old data aside. On each host, run etcdutl snapshot restore on the newest intact backup, " +
		"with that member's name and peer URL and the same --initial-cluster. Check the owner of the data, then start all members together."
	rejoinHint = "Run etcdctl member remove and then member add for {victims}. " +
		"Start its etcd with an empty data directory, and the initial-cluster and initial-cluster-state that member add prints. Leave the other members running."
)

// disasterHints has three hints for each disaster: where to look, what is wrong, and how to repair it.
var disasterHints = map[string][3]string{
	"quorum-lost": {
		"How many members respond, and how many does a quorum need? Find out which hosts still have data before you change anything.",
		"{survivor} still has data, but too few members do to elect a leader or change the membership. Compare its revision with the newest backup's.",
		"Copy the data of {survivor} to a safe place. Start it once with force-new-cluster, remove that setting, and add the other members " +
			"one at a time, without data. Restoring a backup on all hosts also works, but loses the writes since that backup.",
	},
	"data-lost": {
		"Is etcd running anywhere? Read its log, and look at its data directory on every host.",
		"No host has usable data, so restarts cannot help. Which is the newest backup that passes etcdutl snapshot status?",
		restoreHint,
	},
	"member-lost": {
		"Compare etcdctl member list with etcdctl endpoint health --cluster. Does the cluster still have a quorum?",
		"{victims} has lost its disk, but the cluster still lists its old member. The others have every write, so you need no backup.",
		rejoinHint,
	},
	"member-corrupt": {
		"A health check does not read the data. How can you tell whether all members hold the same keys and values?",
		"Run etcdctl endpoint hashkv --cluster with a fixed --rev. The member that differs from the majority is corrupt, and a restart does not repair it.",
		"Stop etcd on {victims} and move its data aside. " + rejoinHint,
	},
	"certificates-expired": {
		"etcd is running, so why do connections fail? Read etcdctl's whole error, and etcd's log.",
		"Check the dates of the certificates with openssl x509 -noout -dates. The data and the CA are intact.",
		"Issue new server, peer and client certificates from the existing CA, with the same names and key usages. " +
			"Install them with their old owners and modes on every host, and restart etcd.",
	},
	"addresses-changed": {
		"Read etcd's log. Which addresses does it try to use, and which do the hosts have?",
		"Every host has a new address. The old ones are in etcd's settings, in the member list inside its data, and perhaps in its certificates. " +
			"The members' revisions may differ: etcdutl snapshot status reads them from member/snap/db.",
		"Put the new addresses into the settings and certificates. Start the member with the highest revision once with force-new-cluster, " +
			"correct its peer URL with etcdctl member update, and add the others one at a time, without data.",
	},
	"prefix-deleted": {
		"The cluster is healthy. When were the keys deleted, and where could a copy of them still be?",
		"The newest backup was taken after the deletion. Compare the backups' times with " + harness.IncidentFile + ".",
		"Restore the last backup from before the deletion into a temporary etcd on other ports. Copy the keys under " + harness.AppPrefix +
			" into the live cluster byte for byte, and stop the temporary etcd. That loses their changes since the backup, which the live cluster " +
			"still has at the revision before the deletion. Restoring the whole cluster also works, but loses all later writes.",
	},
	"disk-full": {
		"Why did etcd exit? Read the last lines of its log on each host.",
		"The disks are full. Find the large files with df and du. etcd's .wal files are data, not logs.",
		"Delete the old logs on every host, but nothing in etcd's data directory. Then restart etcd on all hosts together; " +
			"systemd may need systemctl reset-failed first.",
	},
	"quota-exceeded": {
		"etcd is running and answers reads. Try a write, and read its error. What do etcdctl alarm list and etcdctl endpoint status show?",
		"The databases have reached their quota, so etcd has raised the alarm NOSPACE. Old revisions take the space, not the current keys. " +
			"If you only disarm the alarm, etcd raises it again.",
		"Run etcdctl compact --physical with the current revision, then etcdctl defrag --cluster, and only then etcdctl alarm disarm. " +
			"Raising quota-backend-bytes and restarting each member before you disarm the alarm also works.",
	},
	"member-unstartable": {
		"Which member is unhealthy, and is its host up? Read the last lines of its etcd's log.",
		"The write-ahead log of {victims} is damaged, so restarts cannot help. The others have every write, so you need no backup. " +
			"A member must not return under its old ID without its log.",
		"Stop etcd on {victims} and move its data aside, including its wal-dir if that is separate. " + rejoinHint,
	},
}

// noSurvivorHints replaces the hints of quorum-lost if no host is left.
var noSurvivorHints = [3]string{
	"Is etcd running anywhere? Look for its data directory, its settings and its certificates on every host.",
	"Every host is a new machine without data. Which backups were stored elsewhere, and what do they have besides a snapshot?",
	"Install any missing settings and certificates first. Keep the old CA, because the clients trust only that. " + restoreHint,
}

// preparedHints returns the facilitator's hints for a disaster, the least revealing first. A documented scenario has none,
// because the facilitator sees its steps.
func preparedHints(s harness.Scenario) (prepared []string) {
	hints, found := disasterHints[s.Name]
	if !found {
		return nil
	}
	if s.Name == "quorum-lost" && s.Victims.Survivor == "" {
		hints = noSurvivorHints
	}

	hosts := strings.NewReplacer("{victims}", words.And(s.Victims.Hosts), "{survivor}", s.Victims.Survivor)
	for _, text := range hints {
		prepared = append(prepared, hosts.Replace(text))
	}
	return prepared
}

// leadingToRunbook adapts a disaster's hints to a team that has a runbook for it. The repair is then the runbook's command.
func leadingToRunbook(hints, outagePages []string, command string) []string {
	if len(hints) == 0 {
		return nil
	}
	where, what := hints[0], hints[1]
	if len(outagePages) > 0 {
		where = "Start with your outage page, " + words.And(outagePages) + ". " + where
		what += " What does your outage page say about that?"
	} else {
		what += " Which of your runbooks is meant for that?"
	}
	return []string{where, what, "Use your runbook for this disaster: " + command}
}
