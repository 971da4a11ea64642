package scenarios

import "github.com/etcd-firedrill/firedrill/harness"

// carelessSettings returns recoveries that restore all data but leave unsafe settings.
func carelessSettings() []Control {
	const start, catches = "start etcd on every host", "as-safe-as-before"
	startedWith := func(flag string) mistake { return rewrite(start, "{{manifest name ", "{{manifest name `"+flag+"` ") }
	given := func(args ...string) harness.Scenario {
		s := dcosAgentLoss()
		s.Given.Args = args
		return s
	}
	template := harness.Manifest("", harness.BirthFlags("m1", "{{peer name}}", "{{client name}}", "{{cluster name}}", "new", "{{token}}"))
	return []Control{
		{Name: "fsync-left-off", Summary: "etcd is started with --unsafe-no-fsync for speed, and the flag is never removed",
			Catches: catches, Says: "on m1, unsafe-no-fsync was absent and is now true", Containers: true,
			Scenario: withMistakes(given(), startedWith("unsafe-no-fsync=true"))},
		{Name: "corruption-check-switched-off", Summary: "the periodic corruption check is disabled",
			Catches: catches, Says: "corrupt-check-time was 1h and is now 0s",
			Scenario: withMistakes(given("corrupt-check-time=1h"), startedWith("corrupt-check-time=0s"))},
		{Name: "quota-switched-off", Summary: "a negative quota lets the database fill the disk",
			Catches: catches, Says: "quota-backend-bytes was absent and is now -1",
			Scenario: withMistakes(given(), startedWith("quota-backend-bytes=-1"))},
		{Name: "manifest-from-an-old-template", Summary: "the manifest is written from a template that lacks this cluster's quota and compaction settings",
			Catches: catches, Says: "auto-compaction-retention was 8h and is now absent",
			Scenario: withMistakes(given("quota-backend-bytes=8589934592", "auto-compaction-retention=8h"),
				instead(start, harness.Script("cat > /root/etcd.yaml <<'EOF'\n"+template+"EOF\nmv /root/etcd.yaml "+harness.ManifestPath)))},
		{Name: "timeouts-disagree", Summary: "the member that replaces m3 has a different election timeout from the others",
			Catches: catches, Says: "must be the same on all members",
			Scenario: withMistakes(dcosPodReplace(), rewrite("start etcd on m3", `{{manifest "m3" `, "{{manifest \"m3\" `election-timeout=5000` "))},
		{Name: "rescue-user-left", Summary: "a temporary user with the root role is added and never removed",
			Catches: catches, Says: "user:rescue was absent and is now root",
			Scenario: withMistakes(etcdSnapshotRestoreAuth(), after("wait until every member is healthy", harness.Step{Name: "add a rescue user", On: harness.Hosts("m1"),
				Do: harness.Script("{{etcdctl name}} user add rescue:rescue && {{etcdctl name}} user grant-role rescue root")}))},
	}
}

// carelessAccess returns recoveries that restore all data but allow unauthenticated access or lock out the backup job.
func carelessAccess() []Control {
	opened := func(name, summary, says, flags string) Control {
		return Control{Name: name, Summary: summary, Catches: "credentials-required", Says: says,
			Scenario: withMistakes(rkeRestoreCleanedNodes(), rewrite("start etcd on every node", "}}EOF", " "+flags+"}}EOF"))}
	}
	return []Control{
		opened("client-certificates-off", "client certificates are no longer required", "a client without credentials at https:",
			"`client-cert-auth=false` `trusted-ca-file=`"),
		opened("port-without-tls", "a temporary port without TLS is left open", "at http:",
			"(printf `listen-client-urls=%s,http://%s0` (client name) (slice (client name) 8))"),
		opened("peer-certificates-off", "peers use self-signed certificates and accept any certificate", "a peer without credentials",
			"`peer-auto-tls=true` `peer-client-cert-auth=false` `peer-trusted-ca-file=` `peer-cert-file=` `peer-key-file=`"),
		{Name: "backup-key-removed", Summary: "the backup job's client key is removed", Catches: "backup-job-works", Says: "root.key",
			Scenario: withMistakes(etcdSnapshotRestoreAuth(), after("wait until every member is healthy",
				harness.Step{Name: "tidy up", On: harness.Everyone, Do: harness.Script("rm " + etcdTLS.ClientKey)}))},
	}
}
