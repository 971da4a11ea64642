package scenarios

func carelessPartitions() []Control {
	return []Control{
		{Name: "partition-left", Summary: "the network is not repaired, because the majority still serves requests",
			Catches:  "every-member-serves",
			Scenario: withMistakes(etcdPartitionMinority(), until("find the members that run without a leader"))},
		{Name: "cut-off-member-removed", Summary: "the partitioned member m3 is assumed to be lost, and is removed",
			Catches:  "members-are",
			Scenario: withMistakes(etcdPartitionMinority(), until("repair the network"), expel)},
		{Name: "forced-during-a-partition", Summary: "m1 is mistaken for the only survivor, and --force-new-cluster removes the other members",
			Catches: "members-are",
			Scenario: withMistakes(etcdPartitionMajority(), rewrite("wait until every member is healthy", `"m1" "m2" "m3"`, `"m1"`),
				after("find the members that run without a leader", forceNewCluster("m1")))},
	}
}
