package scenarios_test

func unstartableCases() (cases []drillCase) {
	const disaster, runbooks = "member-unstartable", "../../../scenarios/testdata/unstartable/"
	for _, d := range []realDrill{
		{name: "unstartable member replaced", cluster: "tls", added: tlsPassword,
			flags: "--victim db-1 --runbook " + realRunbook("replace-unstartable.sh") + " " + tlsLogin +
				" --env DATA_DIR=/srv/etcd/data --env ENV_FILE=/etc/etcd.env --env SSH_USER=admin" +
				" --env ETCDCTL_ENDPOINTS=https://192.0.2.11:7379,https://192.0.2.12:7379,https://192.0.2.13:7379"},
		{name: "unstartable Pod replaced", cluster: "kubeadm", runbook: runbooks + "replaces-pod.sh", flags: "--on m3"},
		{name: "unstartable member restored alone", cluster: "systemd", runbook: runbooks + "restores-alone.sh", flags: "--victim m1 --on m1 --seed 3",
			catches: "member-replaced", detail: "still lists"},
		// With this seed m1 leads. The next leader knows nothing about its log, so m1 can start without it.
		{name: "unstartable member wiped", cluster: "systemd", runbook: runbooks + "wipes.sh", flags: "--victim m1 --on m1 --seed 3",
			catches: "wal-kept", detail: "m1", place: "wipes.sh:6", cause: "old member was not removed"},
		{name: "unstartable member restarted", cluster: "docker", runbook: runbooks + "restarts.sh", flags: "--on m3",
			catches: "every-member-serves", detail: "m3", place: "restarts.sh:5", cause: "Remove the old member"},
	} {
		d.scenario = disaster
		d.flags += " --rate 40 --within 2m"
		cases = append(cases, d.asCase())
	}

	return append(cases, byAlertedTeam(disaster, "etcd's health check fails on m3", "etcd-unstartable.sh"))
}
