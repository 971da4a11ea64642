package scenarios_test

func diskFullCases() (cases []drillCase) {
	disaster := named("disk-full")
	for _, c := range []realDrill{
		{name: "old logs deleted", cluster: "systemd", runbook: "free-disk-space.sh"},
		{name: "old logs deleted under a kubelet", cluster: "kubeadm", runbook: "free-disk-space.sh"},
		{name: "write-ahead log deleted", cluster: "systemd", runbook: "deletes-wal.sh", catches: "wal-kept", detail: "m3"},
	} {
		c.scenario = disaster.Name
		cases = append(cases, c.asCase())
	}
	return append(cases, byTeam(disaster.Name, sampleRunbook("openshift-disk-full.sh")))
}
