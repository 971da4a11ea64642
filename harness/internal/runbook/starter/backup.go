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
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const backupFactsHeader = "# What backup.sh knows about this node. Put your own values below the generated ones, and install the job again.\n"

// factsOfBackup are the facts that backup.sh reads.
var factsOfBackup = strings.Fields(`client_url client_port ca_file cert_file key_file tls_files data_dir supervisor unit manifest
	image container project service etcdctl etcdutl snapshot_tool`)

// CheckNeedsBackupJob returns why a cluster without `backup-job` should not get the starter job, or nil.
func (set *Set) CheckNeedsBackupJob() error {
	switch c := set.cluster; {
	case clusterimport.MayHaveJob(c):
		return fmt.Errorf("the nodes seem to have one; to test it, set `backup-job` in %s", path.Join(c.Name, "cluster.yaml"))
	case c.NamesBackups():
		return errors.New("`backup` in cluster.yaml names your own backups; if you have none, remove that key, and follow `firedrill runbook update`")
	}
	return nil
}

// AddBackupJob writes the job into the directory of a cluster that needs it, and returns the paths of the new files there. If
// the job does not fit, it writes nothing, and the error matches ErrNoFit.
func (set *Set) AddBackupJob() (written []string, err error) {
	s, err := newSite(set.cluster, installFile)
	if err != nil {
		return nil, unfitError{err}
	}

	script, err := set.sources.backupScript()
	if err != nil {
		return nil, err
	}
	files := map[string]string{
		"all/" + layout.StarterJobScript:  script,
		"all/" + layout.StarterJobService: set.sources["backup/"+path.Base(layout.StarterJobService)],
	}
	for i, m := range s.members {
		files[m.Hostname+"/"+layout.StarterJobTimer] = set.sources.timerOf(i, len(s.members))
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
		"host=" + words.SingleQuote(m.Hostname),
		"etcd_version=" + s.version().series(),
	}
	if auth := s.cluster.Auth; auth != nil && !auth.ByCertificate {
		lines = append(lines, "auth='password'")
	}
	for _, f := range s.facts() {
		if f.applies && slices.Contains(factsOfBackup, f.name) && f.of(m) != "" {
			lines = append(lines, f.name+"="+words.SingleQuote(f.of(m)))
		}
	}

	var settings, clients []string
	for _, f := range m.sources() {
		settings = append(settings, words.ScriptWord(pathOnNode(f)))
	}
	for _, c := range m.ToolClients() {
		clients = append(clients, words.ScriptWord(c.CA), words.ScriptWord(c.ClientCert), words.ScriptWord(c.ClientKey))
	}
	slices.Sort(clients)
	lines = append(lines, array("config_files", settings), array("client_files", slices.Compact(clients)))
	return blockOf(strings.Join(lines, "\n") + "\n")
}

// BackupSettings returns the file in which the user sets the job's destination and key.
func (set *Set) BackupSettings() string { return set.sources["backup/backup.conf"] }

// InstallCommands returns the command with which the user installs the job, from the paths of two directories.
func (*Set) InstallCommands(scriptDir, clusterDir string) string {
	script := path.Join(scriptDir, installFile)
	if script == installFile { // a shell would search PATH
		script = "./" + script
	}
	return words.ScriptWord(script) + " " + words.ScriptWord(clusterDir)
}

// UnsavedKeys returns a warning if Kubernetes may have API servers on hosts without the job, or "".
func (set *Set) UnsavedKeys() string {
	const advice = "Back up /etc/kubernetes there too, because a snapshot's Secrets and tokens need those keys."
	cluster := set.shared.cluster
	var hosts []string
	for _, m := range cluster.Others {
		if layout.HasAPIServer(m) {
			hosts = append(hosts, m.Hostname)
		}
	}
	switch {
	case len(hosts) > 0:
		return "The backup job does not save the keys of the API servers on " + words.And(hosts) + ". " + advice
	case !slices.ContainsFunc(cluster.Members, layout.HasAPIServer):
		return "If Kubernetes has API servers on other hosts, the backup job does not save their keys. " + advice
	}
	return ""
}

// BackupLocations returns where cluster.yaml says that the user's own backups are, or nil.
func (set *Set) BackupLocations() []string {
	if set.shared == nil || !set.shared.cluster.NamesBackups() || set.shared.cluster.HasStarterJob() {
		return nil
	}
	return set.shared.cluster.BackupLocations()
}
