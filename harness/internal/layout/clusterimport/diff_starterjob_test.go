//go:build linux

package clusterimport

import "testing"

func importWithStarterJob(t *testing.T, more string) {
	t.Helper()
	importA(t, timerOnA+"-- a/opt/etcd-backup/facts.bash --\nhost=a\n"+more, "/opt/etcd-backup/*")
	edit(t, "out/cluster.yaml", "# backup-job: {", "backup-job: {starter: true, ")
}

func TestDiffReportsAFailureOfTheStarterJob(t *testing.T) {
	importWithStarterJob(t, "")
	edit(t, "a/says/list-units", "inactive dead", "activating start")
	wantDiff(t, DiffOptions{}, "unread a: could not determine the last result of etcd-backup.service")

	edit(t, "a/says/list-units", "activating start", "failed failed")
	report := wantDiff(t, DiffOptions{Update: true, Prefer: sideOfNodes}, "differs a: the last run of etcd-backup.service failed")
	wantIn(t, report, "journalctl -u etcd-backup.service")

	edit(t, "out/cluster.yaml", "starter: true, ", "")
	wantDiff(t, DiffOptions{})
}

func TestANewMemberNeedsTheStarterJob(t *testing.T) {
	importWithStarterJob(t, memberNode("b")+"-- b/says/members --\n"+`[{"name":"a"},{"name":"b"}]`)
	edit(t, "a/says/list", "]", `,{"name":"b"}]`)
	const lacksFacts = "differs b: the backup job needs b/opt/etcd-backup/facts.bash"
	wantDiff(t, DiffOptions{Update: true, Hosts: []string{"b"}}, "updated b: the member b was added", lacksFacts)
	wantDiff(t, DiffOptions{Update: true, Prefer: sideOfNodes}, lacksFacts)
}

func TestAnUpdateDoesNotProposeTheStarterJob(t *testing.T) {
	importWithStarterJob(t, "")
	edit(t, "a/etc/systemd/system/etcd-backup.service", "", "[Unit]\nDescription=Back up to s3://BUCKET/PREFIX\n")
	edit(t, "a/etc/cron.d/etcd", "", "0 1 * * * root etcdctl snapshot save /srv/own/etcd.db\n")
	report := wantDiff(t, DiffOptions{Update: true}, "updated a: /etc/systemd/system/etcd-backup.service", "updated a: /etc/cron.d/etcd")
	wantIn(t, report, "the nodes suggest backup-job: {cron:")
	wantNotIn(t, report, "backup-job: {timer:")
}
