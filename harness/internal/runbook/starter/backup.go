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
)

// The paths of the backup job on a node, without the first slash.
const (
	backupScript = layout.StarterJobScript
	backupFacts  = "opt/etcd-backup/" + factsFile
	backupUnits  = "etc/systemd/system/etcd-backup"
)

// backupJobEntry declares the job in cluster.yaml.
const backupJobEntry = `
# The backup job that "firedrill init" has written. If you already have one, name it here instead.
backup-job:
  timer: etcd-backup.timer
  starter: true               # drills give it their own key and destination
  files: [/mnt/etcd-backups]  # that destination is simulated. If yours is in S3, write s3://etcd-backups/drill.
`

// factsOfBackup are the facts that backup.sh reads.
var factsOfBackup = strings.Fields(`client_url client_port ca_file cert_file key_file tls_files data_dir supervisor unit manifest
	image container project service etcdctl`)

// LacksBackups reports whether restore.sh supports the cluster, and neither its files nor its import show any backups.
func (set *Set) LacksBackups() bool {
	s := set.sites[restoreFile]
	return s != nil && !s.cluster.NamesBackups() && !clusterimport.MayHaveJob(s.cluster)
}

// AddBackupJob writes the job into the directory of a cluster that lacks backups, and returns the paths of the new files there. If
// the job does not fit, it writes nothing, and the error matches errors.ErrUnsupported.
func (set *Set) AddBackupJob() (written []string, err error) {
	s := set.sites[restoreFile]
	if host := s.hostWithout(etcdctl); host != "" && !s.InPod {
		return nil, unfitError{fmt.Errorf("%s has no %s", host, etcdctl)}
	}
	if auth := s.cluster.Auth; auth != nil && !auth.ByCertificate && len(auth.Passwords) == 0 {
		return nil, unfitError{errors.New("it must log in to etcd, but cluster.yaml has no passwords")}
	}

	script, err := set.sources.inline("backup/backup.sh", "")
	if err != nil {
		return nil, err
	}
	files := map[string]string{"all/" + backupScript: script}
	for _, unit := range []string{backupUnits + ".service", backupUnits + ".timer"} {
		files["all/"+unit] = set.sources["backup/"+path.Base(unit)]
	}
	for _, m := range s.members {
		files[m.Hostname+"/"+backupFacts] = s.backupFactsOf(m)
	}

	addition := layout.Addition{Files: files, Settings: backupJobEntry}
	if err := addition.Check(s.cluster); err != nil {
		return nil, unfitError{err}
	}
	return slices.Sorted(maps.Keys(files)), addition.Write(s.cluster)
}

func (s *site) backupFactsOf(m member) string {
	lines := []string{
		"# What backup.sh knows about this node. Keep it current. A new node needs a copy with its own values.",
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
	return strings.Join(lines, "\n") + "\n"
}

// BackupSettings returns the file in which the user sets the job's destination and key.
func (set *Set) BackupSettings() string { return set.sources["backup/backup.conf"] }

// installFunction takes the cluster's directory and the file with the settings. It enables the timer only after a first backup.
const installFunction = `install_backup() {
  node=$1 && shift &&
  tar -cf - -C %s/all ` + backupScript + " " + backupUnits + `.{service,timer} \
    -C "../$node" ` + backupFacts + ` | ssh "$@" sudo tar -xof - -C / --no-same-permissions &&
  ssh "$@" 'sudo tee ` + layout.StarterJobSettings + ` >/dev/null && sudo systemctl daemon-reload' <%s &&
  ssh -n "$@" 'sudo systemctl start etcd-backup || { sudo journalctl -u etcd-backup -n 10; exit 1; }' &&
  ssh -n "$@" sudo systemctl enable --now etcd-backup.timer
}`

// InstallCommands returns the commands for bash or zsh with which the user installs the job on the members.
func (set *Set) InstallCommands(clusterDir, settingsFile string) string {
	lines := []string{fmt.Sprintf(installFunction, quote(clusterDir), quote(settingsFile))}
	for _, m := range set.shared.members {
		words := slices.Concat([]string{"install_backup", quote(m.Hostname)}, strings.Fields(m.sshOptions()), []string{quote(m.sshHost)})
		lines = append(lines, strings.Join(words, " "))
	}
	return strings.Join(lines, "\n")
}

// BackupLocations returns where cluster.yaml says that the user's own backups are, or nil.
func (set *Set) BackupLocations() []string {
	if set.shared == nil || !set.shared.cluster.NamesBackups() || set.shared.cluster.HasStarterJob() {
		return nil
	}
	return set.shared.cluster.BackupLocations()
}
