package firstboot

import (
	_ "embed" // for the script
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

//go:embed backups.sh
var backupsScript string

// Backups sets the machines of one drill up for the user's backup job and buckets.
type Backups struct {
	cluster   *layout.Cluster
	authority *pki.Authority // the CA for the S3 server
	server    pki.Pair
}

// NewBackups issues the certificate of the S3 server, if the cluster has buckets.
func NewBackups(c *layout.Cluster) (b Backups, err error) {
	b.cluster = c
	if c.S3 == nil {
		return b, nil
	}
	if b.authority, err = pki.New("S3 of a drill", time.Now()); err != nil {
		return b, err
	}
	names := c.S3.Names()
	for _, address := range c.S3.Addresses() {
		names = append(names, address.String())
	}
	b.server, err = b.authority.IssueAs("S3", time.Now(), names...)
	return b, err
}

// AddTo extends the setup of a machine.
func (b Backups) AddTo(setup realhost.Setup, m layout.Member) realhost.Setup {
	c := b.cluster
	if c.Job == nil && c.S3 == nil {
		return setup
	}
	setup.Script += backupsScript
	users := []string{"root", c.SSHUser}
	if c.Job != nil && m.Host != realhost.Workstation {
		setup.Script += b.jobCommands(m)
		users = append(users, b.jobUsers()...)
	}
	if job := m.Job; job != nil {
		commands, atEachBoot := sandboxPaths(slices.Concat(job.SandboxPaths, job.BindTargets), job.Users[0], "-o "+words.Quote(job.Users[0]))
		setup.Script += commands
		if atEachBoot != "" {
			setup.Files = append(setup.Files, layout.File{Path: "/usr/lib/tmpfiles.d/zz-sandbox-job.conf", Mode: 0o644, Content: []byte(atEachBoot)})
		}
	}
	if c.S3 != nil {
		setup.Script += call("trust", string(b.authority.CertPEM()))
		for _, user := range slices.Compact(slices.Sorted(slices.Values(users))) {
			setup.Script += call("configure_s3", append([]string{user, c.S3.Region}, c.S3.Profiles...)...)
		}
	}
	if c.S3 != nil && m.Host == realhost.Workstation {
		setup.Files = append(setup.Files, layout.File{Path: realhost.S3PairPath, Mode: 0o600, Content: slices.Concat(b.server.CertPEM(), b.server.KeyPEM())})
	}
	return setup
}

// jobUsers returns the users who run the job on any host.
func (b Backups) jobUsers() (users []string) {
	for _, m := range b.cluster.Hosts() {
		if m.Job != nil {
			users = append(users, m.Job.Users...)
		}
	}
	return slices.Compact(users)
}

// jobCommands gives every host the job's users and directories, because the job may copy its files to any.
func (b Backups) jobCommands(m layout.Member) (script string) {
	job := b.cluster.Job
	for _, user := range b.jobUsers() {
		script += call("add_job_user", user)
	}
	for _, location := range job.Files {
		if !harness.InS3(location) {
			script += call("make_backup_dir", location)
		}
	}
	if job.Cron != "" { // on every host, because a recovery may move the job
		script += call("enable_idle_cron")
	}
	if m.Job == nil {
		return script
	}
	for _, file := range m.Job.Logs {
		script += call("make_log", m.Job.Users[0], file)
	}
	if job.Timer != "" {
		script += call("enable_idle_timer", job.Timer, m.Job.Service, m.Job.Group, overrides+writableBinds(m.Job.BindTargets)+"Environment="+realhost.JobVariable)
	}
	return script
}

// call returns a line that calls a function of the shell.
func call(function string, args ...string) string {
	for _, arg := range args {
		function += " " + words.SingleQuote(arg)
	}
	return function + "\n"
}
