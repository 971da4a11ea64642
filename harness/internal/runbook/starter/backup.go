package starter

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/clusterimport"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
)

const backupFactsHeader = "# What backup.sh knows about this node. Put your own values below the generated ones, and install the job again.\n"

// factsOfBackup are the facts that backup.sh reads.
var factsOfBackup = strings.Fields(`client_url client_port ca_file cert_file key_file tls_files data_dir supervisor unit manifest
	image container project service etcdctl`)

// CheckNeedsBackupJob returns why a cluster without `backup-job` should not get the starter job, or nil.
func (set *Set) CheckNeedsBackupJob() error {
	s := set.sites[restoreFile]
	switch {
	case s == nil:
		return errors.New(restoreFile + ", which reads its archives, does not support the cluster")
	case clusterimport.MayHaveJob(s.cluster):
		return fmt.Errorf("the nodes seem to have one; to test it, set `backup-job` in %s", path.Join(s.cluster.Name, "cluster.yaml"))
	case s.cluster.NamesBackups():
		return errors.New("`backup` in cluster.yaml names your own backups; if you have none, remove that key and the new files, and run init again")
	}
	return nil
}

// AddBackupJob writes the job into the directory of a cluster that needs it, and returns the paths of the new files there. If
// the job does not fit, it writes nothing, and the error matches errors.ErrUnsupported.
func (set *Set) AddBackupJob() (written []string, err error) {
	s := set.sites[restoreFile]
	if host := s.hostWithout(etcdctl); host != "" && !s.InPod {
		return nil, unfitError{fmt.Errorf("%s has no %s", host, etcdctl)}
	}
	if auth := s.cluster.Auth; auth != nil && !auth.ByCertificate && len(auth.Passwords) == 0 {
		return nil, unfitError{errors.New("it must log in to etcd, but cluster.yaml has no passwords")}
	}

	script, err := set.sources.backupScript()
	if err != nil {
		return nil, err
	}
	files := map[string]string{"all/" + layout.StarterJobScript: script}
	for _, unit := range []string{layout.StarterJobService, layout.StarterJobTimer} {
		files["all/"+unit] = set.sources["backup/"+path.Base(unit)]
	}
	for _, m := range s.members {
		files[m.Hostname+"/"+layout.StarterJobFacts] = backupFactsHeader + s.backupFactsOf(m)
	}

	addition := layout.Addition{Files: files, Settings: layout.StarterJobEntry}
	if err := addition.Check(s.cluster); err != nil {
		return nil, unfitError{err}
	}
	return slices.Sorted(maps.Keys(files)), addition.Write(s.cluster)
}

func (s sources) backupScript() (string, error) {
	script, err := s.inline(layout.StarterJobTemplate, "")
	return withStamp(layout.StarterJobTemplate, script), err
}

// backupFactsOf returns the generated block of a member's facts.
func (s *site) backupFactsOf(m member) string {
	lines := []string{
		"host=" + alwaysQuote(m.Hostname),
		"etcd_version=" + s.version().series(),
	}
	if auth := s.cluster.Auth; auth != nil && !auth.ByCertificate {
		lines = append(lines, "auth='password'")
	}
	for _, f := range s.facts() {
		if f.applies && slices.Contains(factsOfBackup, f.name) && f.of(m) != "" {
			lines = append(lines, f.name+"="+alwaysQuote(f.of(m)))
		}
	}

	var settings, clients []string
	for _, f := range m.sources() {
		settings = append(settings, quote(pathOnNode(f)))
	}
	for _, c := range m.Clients {
		clients = append(clients, quote(c.CA), quote(c.ClientCert), quote(c.ClientKey))
	}
	slices.Sort(clients)
	lines = append(lines, array("config_files", settings), array("client_files", slices.Compact(clients)))
	return blockOf(strings.Join(lines, "\n") + "\n")
}

// BackupSettings returns the file in which the user sets the job's destination and key.
func (set *Set) BackupSettings() string { return set.sources["backup/backup.conf"] }

// installFunction takes the cluster's directory and the file with the settings. It enables the timer only after a first backup.
// It refuses blank settings and the redacted copies of an import, which would break a job that works.
const installFunction = `install_backup() {
  grep -q '^[^#]*destination=[^#]*/' %[2]s && grep -q '^[^#]*public_keys=[^#]*age1' %[2]s ||
    { echo "set destination and public_keys in" %[2]s >&2; return 1; }
  ! grep -r ` + password.Redacted + ` %[1]s/{all,"$1"}/opt/etcd-backup %[1]s/all/` + layout.StarterJobService + ` ||
    { echo "delete these lines, and put their secrets into /etc/etcd-backup.env on the nodes" >&2; return 1; }
  node=$1 && shift &&
  tar -cf - -C %[1]s/all ` + layout.StarterJobScript + " " + layout.StarterJobService + " " + layout.StarterJobTimer + ` \
    -C "../$node" ` + layout.StarterJobFacts + ` | ssh "$@" sudo tar -xof - -C / --no-same-permissions &&
  ssh "$@" 'sudo tee ` + layout.StarterJobSettings + ` >/dev/null && sudo systemctl daemon-reload' <%[2]s &&
  ssh -n "$@" 'sudo systemctl start etcd-backup || { sudo journalctl -u etcd-backup -n 10; exit 1; }' &&
  ssh -n "$@" sudo systemctl enable --now etcd-backup.timer
}`

// InstallCommands returns the commands for bash or zsh with which the user installs the job on the members.
func (set *Set) InstallCommands(clusterDir, settingsFile string) string {
	lines := []string{fmt.Sprintf(installFunction, quote(clusterDir), quote(settingsFile))}
	for _, m := range set.shared.members {
		lines = append(lines, m.installCommand())
	}
	return strings.Join(lines, "\n")
}

func (m member) installCommand() string {
	words := slices.Concat([]string{"install_backup", quote(m.Hostname)}, strings.Fields(m.sshOptions()), []string{quote(m.sshHost)})
	return strings.Join(words, " ")
}

// BackupLocations returns where cluster.yaml says that the user's own backups are, or nil.
func (set *Set) BackupLocations() []string {
	if set.shared == nil || !set.shared.cluster.NamesBackups() || set.shared.cluster.HasStarterJob() {
		return nil
	}
	return set.shared.cluster.BackupLocations()
}
