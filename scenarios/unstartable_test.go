package scenarios_test

func unstartableCases() (cases []drillCase) {
	const disaster, runbooks = "member-unstartable", "../../../scenarios/testdata/unstartable/"
	for _, d := range []realDrill{
		{name: "unstartable member replaced", cluster: "systemd", runbook: "replace-unstartable.sh", flags: "--victim m1"},
		// With this seed m1 leads. The next leader knows nothing about its log, so m1 can start without it.
		{name: "unstartable member wiped", cluster: "systemd", runbook: runbooks + "wipes.sh", flags: "--victim m1 --on m1 --seed 3",
			catches: "wal-kept", detail: "m1", place: "wipes.sh:6", cause: "old member was not removed"},
		{name: "unstartable member restarted", cluster: "docker", runbook: runbooks + "restarts.sh", flags: "--on m3",
			catches: "every-member-serves", detail: "m3", place: "restarts.sh:5", cause: "Remove the old member"},
	} {
		d.scenario = disaster
		d.flags += " --rate 40"
		cases = append(cases, d.asCase())
	}

	return append(cases, byAlertedTeam(disaster, "etcd's health check fails on m3", "etcd-unstartable.sh"))
}
