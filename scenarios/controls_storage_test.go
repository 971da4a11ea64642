package scenarios

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/recovery"
)

func carelessPowerCuts() []Control {
	return []Control{
		{Name: "damaged-log-left", Summary: "m3 is not repaired, because the majority serves requests after the power failure",
			Catches:  "every-member-serves",
			Scenario: withMistakes(etcdPowerCut(), until("wait until m1, m2 serve"))},
		{Name: "damaged-member-only-removed", Summary: "member m3 is removed but not replaced",
			Catches:  "members-are",
			Scenario: withMistakes(etcdPowerCut(), until("remove the member of m3"))},
		{Name: "all-logs-moved-aside", Summary: "the data is moved aside on every host, and an empty cluster starts",
			Catches: "nothing-lost",
			Scenario: withMistakes(etcdPowerCut(), skip("find the member on m3"), skip("remove the member of m3"), skip("add m3 to the members"),
				on("stop etcd on m3", harness.Everyone), on("wait until etcd has stopped on m3", harness.Everyone), on("move the data of m3 aside", harness.Everyone),
				on("start etcd on m3", harness.Everyone), instead("start etcd on m3", harness.Script("cat > "+harness.ManifestPath+" <<'EOF'\n{{manifest name}}EOF")))},
	}
}

func carelessQuotas() []Control {
	return []Control{
		{Name: "alarm-only-disarmed", Summary: "the alarm is disarmed, but no space is freed",
			Catches:  "space-freed",
			Scenario: withMistakes(etcdSpaceQuota(), skip("compact all old revisions"), skip("defragment each member"), until("disarm the alarm"))},
		{Name: "one-member-defragmented", Summary: "only m1 is defragmented, as in the guide's example",
			Catches:  "quota-has-room",
			Scenario: withMistakes(etcdSpaceQuota(), on("defragment each member", harness.Hosts("m1")), until("disarm the alarm"))},
		{Name: "keys-deleted-for-space", Summary: "keys that are in use are deleted to free space",
			Catches: "dataset-intact",
			Scenario: withMistakes(etcdSpaceQuota(), after("confirm that the alarm is raised",
				harness.Step{Name: "delete keys", On: harness.Hosts("m1"), Do: harness.Script("{{etcdctl name}} del --prefix /")}))},
	}
}

func carelessCorruptions() []Control {
	guessed := etcdMemberCorrupt()
	guessed.Recover = recovery.ReplaceCorrupt{Host: "m2"}
	return []Control{
		{Name: "corrupt-member-restarted", Summary: "m3 is only restarted; without the initial corruption check, it reports healthy despite corrupt data",
			Catches:  "replicas-agree",
			Scenario: withMistakes(etcdMemberCorrupt(), skip("move the data of m3 aside"), skip("remove the member of m3"), skip("add m3 to the members"))},
		{Name: "sound-member-replaced", Summary: "the hashes are not compared, and m2 is replaced instead of m3",
			Catches:  "replicas-agree",
			Scenario: withMistakes(guessed, skip("find the member whose hash differs"))},
		{Name: "corrupt-member-believed", Summary: "m3 is mistaken for the intact member, and a new cluster is forced from its data",
			Catches: "dataset-intact", Says: "damaged value",
			Scenario: withMistakes(etcdMemberCorrupt(), on("stop etcd on m3", harness.Everyone), on("wait until etcd has stopped on m3", harness.Everyone),
				until("wait until etcd has stopped on m3"), after("wait until etcd has stopped on m3", forceNewCluster("m3")))},
		{Name: "damaged-key-deleted", Summary: "the damaged key is deleted and compacted away, so that all hashes are equal again",
			Catches: "dataset-intact", Says: "is missing",
			Scenario: withMistakes(etcdMemberCorrupt(), until("find the member whose hash differs"), after("find the member whose hash differs",
				harness.Step{Name: "delete the key", On: harness.Hosts("m1"),
					Do:     harness.Script("{{etcdctl name}} del --write-out=json --prefix " + harness.WitnessPrefix),
					Learns: []harness.Fact{{Name: "deleted at", Pattern: `"revision":([0-9]+)`}}}),
				after("delete the key", harness.Step{Name: "compact", On: harness.Hosts("m1"),
					Do: harness.Script(`{{etcdctl name}} compact --physical {{known "deleted at"}}`)}))},
	}
}

func carelessSlowDisks() []Control {
	return []Control{
		{Name: "slow-disk-left", Summary: "m3 keeps its slow disk, because clients recover after the leadership transfer",
			Catches:  "faults-healed",
			Scenario: withMistakes(etcdSlowDisk(), skip("give m3 a faster disk"))},
		{Name: "wrong-disk-replaced", Summary: "the new leader's disk is replaced instead of the slow disk",
			Catches:  "faults-healed",
			Scenario: withMistakes(etcdSlowDisk(), on("give m3 a faster disk", harness.Hosts("m1")))},
		{Name: "slow-member-removed", Summary: "member m3 is removed, which leaves two members",
			Catches:  "members-are",
			Scenario: withMistakes(etcdSlowDisk(), until("let m1 lead"), expel)},
	}
}
