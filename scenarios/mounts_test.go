package scenarios_test

import "cmp"

const (
	// withMountUnit puts the write-ahead log on a second disk, whose unit waits for a device.
	withMountUnit = `-- db-1/etc/systemd/system/etcd.service.d/wal.conf --
[Unit]
Requires=wal.mount
After=wal.mount
[Service]
Environment=ETCD_WAL_DIR=/wal/etcd
-- db-1/etc/systemd/system/wal.mount --
[Unit]
BindsTo=dev-sdc.device
[Mount]
What=/dev/sdc
Where=/wal
Type=xfs
`
	// stopsMountUnit unmounts a disk that has only the database.
	stopsMountUnit = `-- db-1/etc/fstab --
LABEL=db /var/lib/etcd/member/snap ext4 noatime 0 2
-- stops-mount.sh --
set -e
systemctl stop etcd
systemctl stop var-lib-etcd-member-snap.mount
`
	// keepsLostAndFound restores into the data directory after it has removed only etcd's files.
	keepsLostAndFound = `-- cluster.yaml --
system: {mounts: {/var/lib/etcd: ext4}}
-- run.sh --
set -e
mv /etc/kubernetes/manifests/etcd.yaml /root
while pgrep -x etcd; do sleep 0.2; done
rm -r /var/lib/etcd/member
etcdutl snapshot restore /var/backups/etcd/latest.db --data-dir /var/lib/etcd
`
)

// mountCases are on nodes whose data has its own disk.
func mountCases() (cases []drillCase) {
	const completed = "procedure-completed"
	for _, c := range []realDrill{
		{name: "restore inside mount points", runbook: "restores-inside.sh", added: withMountUnit},
		{name: "own disk is full", scenario: "disk-full", runbook: "frees-space.sh", flags: "--on db-1 --no-user-namespace"},
		{name: "removes-mount", runbook: "removes-mount.sh", catches: completed, place: "removes-mount.sh:6", cause: "is a mount point, so it cannot be removed"},
		{name: "lost+found in the way", cluster: "testdata/one-node", runbook: "run.sh", flags: "--on cp-1", added: keepsLostAndFound,
			catches: completed, place: "run.sh:5", cause: "such as lost+found"},
	} {
		c.scenario = cmp.Or(c.scenario, "data-lost")
		c.cluster = cmp.Or(c.cluster, "testdata/own-disk")
		c.flags = cmp.Or(c.flags, "--on db-1") + " --rate 40"
		cases = append(cases, c.asCase())
	}
	return cases
}
