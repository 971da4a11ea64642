package layout

import (
	"testing"

	. "github.com/onsi/gomega"
)

const jobFiles = `-- all/etc/cron.d/backup --
0 1 * * * root /usr/bin/updatedb
0 3 * * * saver cd /opt && ./backup.sh >>/var/log/etcd/backup.log 2>/dev/null
-- all/etc/cron.d/never --
0 22-2 * * * root /opt/backup.sh
-- all/etc/cron.d/quartz --
0 0/6 * * * root /opt/backup.sh
-- all/etc/cron.d/week --
0 3 * * mon-sun root /opt/backup.sh
-- all/opt/backup.sh --
#!/bin/sh
-- n1/etc/systemd/system/nightly.timer --
[Timer]
Unit=save.service
OnCalendar=daily
RandomizedDelaySec=5m
-- n1/etc/systemd/system/save.service --
[Service]
User=etcd
ExecStart=/bin/sh /opt/backup.sh
` + "-- n1/etc/cron.d/windows --\n0 3 * * * root /opt/backup.sh\r\n"

func loadWithJob(t *testing.T, yaml string) (*Cluster, error) {
	t.Chdir(t.TempDir())
	write(t, unit("ExecStart=/usr/bin/etcd")+jobFiles+"-- cluster.yaml --\nhosts: {n1: {}, web: {etcd: false}}\n"+yaml)
	return Load("c", 0, nil)
}

func TestCronJobHasItsUserScriptAndBucket(t *testing.T) {
	g := NewWithT(t)
	c, err := loadWithJob(t, "backup-job: {cron: /etc/cron.d/backup, lines: [2], files: [s3://etcd-backups/prod]}")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(c.Members[0].Job).To(And(
		HaveField("Users", ConsistOf("saver")), HaveField("Place", "c/all/etc/cron.d/backup:2"),
		HaveField("Scripts", ConsistOf(HaveField("Path", "/opt/backup.sh"))), HaveField("Logs", ConsistOf("/var/log/etcd/backup.log")),
	))
	g.Expect(c.Others[0].Job).To(BeNil(), "a file in all/ is for the members")
	g.Expect(c.S3.Names()).To(ContainElement("etcd-backups.s3.amazonaws.com"))
}

func TestAnEndpointMayBeAnAddress(t *testing.T) {
	g := NewWithT(t)
	c, err := loadWithJob(t, "s3: {buckets: [etcd], endpoints: ['http://192.0.2.9:9000']}")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(c.S3.Addresses()).To(ConsistOf(HaveField("String()", "192.0.2.9")))
	g.Expect(c.S3.Names()).NotTo(ContainElement(ContainSubstring("192.0.2.9")))
}

func TestARangeToSundayNeedsCronie(t *testing.T) {
	const job, problem = "backup-job: {cron: /etc/cron.d/week, files: [/srv]}\n", "cron.d/week:1: cron on Debian and Ubuntu skips"
	g := NewWithT(t)
	_, err := loadWithJob(t, job+"system: {cron: debian}")
	g.Expect(err).To(MatchError(ContainSubstring(problem)))
	g.Expect(loadWithJob(t, job)).To(HaveField("Notes", ContainElement(ContainSubstring(problem))))
	g.Expect(loadWithJob(t, job+"system: {cron: cronie}")).To(HaveField("Notes", Not(ContainElement(ContainSubstring(problem)))))
}

func TestTimerLeadsToItsService(t *testing.T) {
	g := NewWithT(t)
	c, err := loadWithJob(t, "backup-job: {timer: nightly, files: [/srv]}")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(c.Members[0].Job).To(And(HaveField("Service", "save.service"), HaveField("Users", ConsistOf("etcd")), HaveField("Scripts", HaveLen(1))))
	g.Expect(c.Members[0].Job.Timer.Lines()).To(HaveExactElements("OnCalendar=daily", "RandomizedDelaySec=5m"))
	g.Expect(c.S3).To(BeNil())
}

func TestWrongJobsAndBucketsAreRefusedWithTheirLine(t *testing.T) {
	for yaml, want := range map[string]string{
		"backup-job:":                  "cluster.yaml:2: backup-job requires exactly one of",
		"backup-job: {timer: nightly}": "cluster.yaml:2: backup-job requires `files`",
		"backup-job: {timers: a}":      `cluster.yaml:2: unknown key "timers"`,

		"backup-job: {timer: nightly, files: [/srv/etcd.db]}":               `cluster.yaml:2: "/srv/etcd.db" is not the absolute path of a directory`,
		"backup-job: {script: /opt/other, files: [/srv]}":                   "cluster.yaml:2: /opt/other is not among the files of any node",
		"backup-job: {timer: nightly, hosts: [web], files: [/srv]}":         "cluster.yaml:2: nightly.timer is not among the files of web",
		"backup-job: {cron: /etc/cron.d/backup, lines: [3], files: [/srv]}": "cron.d/backup:3: backup-job refers to this line",
		"backup-job: {cron: /etc/cron.d/never, files: [/srv]}":              "cron.d/never:1: cron never starts this command",
		"backup-job: {cron: /etc/cron.d/quartz, files: [/srv]}":             `cron.d/quartz:1: cron rejects the hour "0/6"`,
		"backup-job: {cron: /etc/cron.d/windows, files: [/srv]}":            "windows has Windows line endings",

		"s3: {buckets: [Etcd]}": `cluster.yaml:2: "Etcd" is not a valid bucket name`,
		"s3: {buckets: [etcd], endpoints: ['http://127.0.0.1:9000']}": "is not a URL with a host name",
		"s3: {buckets: [etcd], endpoints: ['http://web:9000']}":       "cluster.yaml:2: the S3 server cannot use web",
	} {
		_, err := loadWithJob(t, yaml)
		NewWithT(t).Expect(err).To(MatchError(ContainSubstring(want)), yaml)
	}
}

func TestPathsOfTheJobsSandboxAreFound(t *testing.T) {
	g := NewWithT(t)
	c, err := loadWithJob(t, `backup-job: {timer: nightly, files: [/srv]}
-- n1/etc/systemd/system/save.service.d/sandbox.conf --
[Service]
WorkingDirectory=/srv/work
ReadWritePaths=/var/spool/%p -/optional
ReadOnlyPaths=/opt/backup.sh /data/member/snap/db
BindPaths=/ssd:/scratch
-- n1/etc/systemd/system/etcd.service.d/data.conf --
[Service]
Environment=ETCD_DATA_DIR=/data
`)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(c.Members[0].Job).To(And(HaveField("SandboxPaths", ConsistOf("/var/spool/save", "/srv/work")), HaveField("BindTargets", ConsistOf("/scratch"))))
}
