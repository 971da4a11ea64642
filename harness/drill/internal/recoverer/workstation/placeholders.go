package workstation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// placeholderValues returns the values of a runbook's placeholders, once the hosts are ready for the recovery.
func placeholderValues(s *site.Site, cluster *layout.Cluster, rb *runbook.Runbook) runbook.Values {
	values := runbook.ValuesOfBackup(backupFor(s, cluster, rb).Path)
	values[runbook.BackupBeforeDeletion] = backupBeforeDeletion(s, cluster, rb).Path
	ev := s.Recorder.Evidence()
	if ev.Victims == nil {
		return values
	}

	var addresses, ids []string
	for _, host := range ev.Victims.Hosts {
		addresses = append(addresses, s.Hosts.LastAddress(host))
		if at := slices.IndexFunc(ev.Before, func(v harness.MemberView) bool { return v.Host == host }); at >= 0 {
			ids = append(ids, strconv.FormatUint(ev.Before[at].MemberID, 16)) // hexadecimal, as etcdctl expects
		}
	}
	values[runbook.VictimAddress] = strings.Join(addresses, " ")
	values[runbook.VictimID] = strings.Join(ids, " ")
	if h := s.Hosts.Named(ev.Victims.Survivor); h != nil {
		values[runbook.SurvivorAddress] = h.PeerAddress()
	}

	var newNames, newAddresses []string
	for _, lost := range cluster.Lost {
		for _, m := range cluster.MembersAfterLoss() {
			if m.Host == cluster.Successor(lost) {
				newNames = append(newNames, m.Hostname)
				newAddresses = append(newAddresses, s.Hosts.LastAddress(m.Host))
			}
		}
	}
	values[runbook.Replacement] = strings.Join(newNames, " ")
	values[runbook.ReplacementAddress] = strings.Join(newAddresses, " ")
	return values
}

// backupFor returns the backup that a person would pick for a runbook.
func backupFor(s *site.Site, cluster *layout.Cluster, rb *runbook.Runbook) harness.BackupFile {
	ev := s.Recorder.Evidence()
	if ev.BackupJob == nil || len(ev.BackupJob.Files) == 0 {
		return harness.BackupFile{Path: cluster.Backup}
	}
	return newestFile(*ev.BackupJob, s.Backups.List(), preferredHosts(s, rb))
}

// preferredHosts orders the hosts by how easily a runbook gets their backups.
func preferredHosts(s *site.Site, rb *runbook.Runbook) []string {
	hosts := slices.Clone(rb.Hosts)
	if victims := s.Recorder.Evidence().Victims; victims != nil {
		hosts = append(hosts, victims.Survivor)
	}
	return slices.Concat(hosts, s.Hosts.EverKnown(), s.Cluster.Others)
}

// backupBeforeDeletion returns the newest backup that has the deleted keys. If there is none, its path is "".
func backupBeforeDeletion(s *site.Site, cluster *layout.Cluster, rb *runbook.Runbook) harness.BackupFile {
	switch ev := s.Recorder.Evidence(); {
	case ev.Deletion == nil:
		return harness.BackupFile{}
	case ev.BackupJob != nil && len(ev.BackupJob.Files) > 0:
		return newestFileBefore(ev.Deletion.Revision, *ev.BackupJob, s.Backups.List(), preferredHosts(s, rb))
	default:
		return newestCopyBefore(ev.Deletion.Revision, s.Backups.List(), cluster.BackupLocations()[0])
	}
}

// newestFileBefore is like newestFile for the files with a lower revision. If there is none, its path is "".
func newestFileBefore(revision int64, job harness.BackupJobRecord, taken []harness.Backup, hosts []string) harness.BackupFile {
	earlier := slices.DeleteFunc(slices.Clone(job.Remaining()), func(f harness.BackupFile) bool { return f.Revision >= revision })
	if len(earlier) == 0 {
		return harness.BackupFile{}
	}
	return newestFile(harness.BackupJobRecord{Locations: job.Locations, Files: earlier}, taken, hosts)
}

// newestCopyBefore returns the copy in dir of the drill's last backup with a lower revision. If there is none, its path is "".
func newestCopyBefore(revision int64, taken []harness.Backup, dir string) harness.BackupFile {
	for _, one := range slices.Backward(taken) {
		if one.File != "" && one.Revision < revision {
			return harness.BackupFile{Path: dir + one.File}
		}
	}
	return harness.BackupFile{}
}

// newestFile returns a file of the job's last run that the disaster has left. It prefers the job's first location, and then
// the first of these hosts. If every file is lost, it returns a lost one.
func newestFile(job harness.BackupJobRecord, taken []harness.Backup, hosts []string) harness.BackupFile {
	// The revision identifies a file's run. Its name does not, because a job may reuse a name or store copies under several.
	runByRevision := map[int64]int{}
	for _, backup := range taken {
		runByRevision[backup.Revision] = backup.Run
	}
	left := job.Remaining()
	rank := func(f harness.BackupFile) []int {
		location := slices.IndexFunc(job.Locations, func(dir string) bool { return strings.HasPrefix(f.Path, strings.TrimSuffix(dir, "/")+"/") })
		run, isKnown := runByRevision[f.Revision]
		if !isKnown { // an earlier drill on these hosts left the file, and left lists the newest first
			age := slices.IndexFunc(left, func(other harness.BackupFile) bool { return other.Revision == f.Revision })
			return []int{age, location, slices.Index(hosts, f.Host)}
		}
		return []int{-run, location, slices.Index(hosts, f.Host)}
	}

	if len(left) == 0 {
		lost := job.Files[0]
		lost.Lost = true // perhaps the job has removed it
		return lost
	}
	return slices.MinFunc(left, func(a, b harness.BackupFile) int { return slices.Compare(rank(a), rank(b)) })
}

// fillPlaceholders puts the values of the placeholders into the runbook's options, and into the workstation's files. The hosts
// get their files later.
func (r *runner) fillPlaceholders(ctx context.Context) error {
	w := r.workstation
	values := placeholderValues(w.site, w.layout, r.runbook)
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if r.runbook.Options.OptionWith(name) != "" {
			r.procedure.Recorder.Say(harness.DrillEvent, "", "%s is %s", name, values[name])
		}
	}
	r.handovers = append(r.handovers, handoversFor(w.site, w.layout, r.runbook)...)
	if r.runbook.Options.OptionWith(runbook.BackupBeforeDeletion) != "" {
		r.procedure.Recorder.AddAssumption("someone finds the last backup from before the deletion")
	}
	if r.runbook.Options.OptionWith(runbook.Backup) == "" && r.runbook.Options.OptionWith(runbook.BackupDir) != "" {
		r.noteMissingBackupDir(ctx, backupFor(w.site, w.layout, r.runbook))
	}
	r.runbook.Values = values
	r.runbook = r.runbook.Filled()
	r.driver = driverOf(r.runbook, w.layout.SSHUser)

	h, err := w.machine(ctx, "")
	if err != nil {
		return err
	}
	for name, text := range r.optionFiles() {
		if w.Files[name] == text {
			continue
		}
		w.Files[name] = text
		if err := h.Upload(ctx, name, 0o644, strings.NewReader(text)); err != nil {
			return err
		}
	}
	return nil
}

// handover is a backup that a runbook gets by a placeholder.
type handover struct {
	placeholder string
	file        harness.BackupFile
}

// handoversFor returns the backups that a runbook's options name.
func handoversFor(s *site.Site, cluster *layout.Cluster, rb *runbook.Runbook) (handovers []handover) {
	if rb.Options.OptionWith(runbook.BackupBeforeDeletion) != "" {
		handovers = append(handovers, handover{runbook.BackupBeforeDeletion, backupBeforeDeletion(s, cluster, rb)})
	}
	if rb.Options.OptionWith(runbook.Backup) != "" {
		handovers = append(handovers, handover{runbook.Backup, backupFor(s, cluster, rb)})
	}
	return handovers
}

// receiverOf returns the machine on which a runbook needs a backup. The workstation is "".
func receiverOf(file harness.BackupFile, rb *runbook.Runbook) string {
	if slices.Contains(rb.StartHosts, file.Host) {
		return file.Host
	}
	return rb.StartHosts[0]
}

// handOverBackups copies each of the runbook's backups once.
func (r *runner) handOverBackups(ctx context.Context) {
	for _, h := range r.handovers {
		r.handOverBackup(ctx, h.placeholder, h.file)
	}
	r.handovers = nil
}

// handOverBackup copies a backup to one machine on which the runbook starts, as an operator would. Copying it to other
// machines is the runbook's job. This happens after any complication, so a damaged backup stays damaged, and a missing backup
// stays missing. Any other failure to copy is an internal error.
func (r *runner) handOverBackup(ctx context.Context, placeholder string, file harness.BackupFile) {
	if file.Host == "" || file.Lost {
		return
	}

	recorder := r.procedure.Recorder
	host := receiverOf(file, r.runbook)
	machine := cmp.Or(host, "the workstation")
	switch copied, err := r.copyBackup(ctx, file, host); {
	case err != nil && !withholdsBackup(recorder.Evidence().Complication, host):
		recorder.Broke(host, fmt.Errorf("copy %s from %s to %s for %s: %w", file.Path, file.Host, machine, placeholder, err))
	case err != nil:
		recorder.Say(harness.WarningEvent, "", "%s was not copied to %s: %v", file.Path, machine, err)
	case copied:
		recorder.AddAssumption("someone copies %s from %s to %s", file.Path, file.Host, machine)
	}

	lacking := slices.DeleteFunc(slices.Clone(r.runbook.StartHosts), func(other string) bool {
		return other == host || r.mayHaveFile(ctx, other, file.Path)
	})
	if len(lacking) > 0 && r.runbook.IsLocal() {
		recorder.AddNote("", "", fmt.Sprintf("The drill did not copy %s to %s, because that is a step of the recovery.", placeholder, words.And(lacking)))
	}
}

// noteMissingBackupDir adds a note to the result if the runbook starts on machines that do not have the backup's directory.
func (r *runner) noteMissingBackupDir(ctx context.Context, file harness.BackupFile) {
	if file.Host == "" || file.Lost {
		return
	}

	dir := path.Dir(file.Path)
	var lacking []string
	for _, host := range r.runbook.StartHosts {
		if !r.mayHaveFile(ctx, host, dir) {
			lacking = append(lacking, cmp.Or(host, "the workstation"))
		}
	}
	if len(lacking) > 0 {
		r.procedure.Recorder.AddNote("", "", fmt.Sprintf("The drill did not copy %s from %s to %s. If the runbook reads %s there, it must copy it first.",
			runbook.BackupDir, file.Host, words.And(lacking), dir))
	}
}

// mayHaveFile reports false only if a host is seen to lack a file.
func (r *runner) mayHaveFile(ctx context.Context, host, name string) bool {
	h, err := r.workstation.machine(ctx, host)
	if err != nil {
		return true
	}
	code, err := h.Exec(ctx, []string{"test", "-e", name}, harness.Streams{})
	return err != nil || code == 0
}

// withholdsBackup reports whether a complication is meant to leave a host without the backup.
func withholdsBackup(c *harness.ComplicationRecord, host string) bool {
	if c == nil {
		return false
	}
	return c.Name == harness.BackupMissing || (c.Name == harness.HostUnreachable && c.Host == host)
}

func (r *runner) copyBackup(ctx context.Context, file harness.BackupFile, host string) (copied bool, err error) {
	from, err := r.workstation.machine(ctx, file.Host)
	if err != nil {
		return false, err
	}
	to, err := r.workstation.machine(ctx, host)
	if err != nil {
		return false, err
	}
	if c := r.procedure.Recorder.Evidence().Complication; c != nil && c.Name == harness.HostUnreachable && (c.Host == file.Host || c.Host == host) {
		return false, fmt.Errorf("%s cannot be reached", c.Host)
	}

	owner := ""
	if host == "" {
		owner = r.user(host)
	}
	if host == "" && r.procedure.Recorder.Evidence().Occurrence == harness.SecondTime {
		// The first drill's copy may have the same name.
		if _, err := output(ctx, to, "rm", "-f", "--", file.Path); err != nil {
			return false, err
		}
	}
	return copyIfMissing(ctx, from, to, file.Path, owner)
}

// receiveFile takes a path and an owner. Without an owner, the file and its new directories get that of their parent.
const receiveFile = `top=$0; while [ ! -e "${top%/*}/" ]; do top=${top%/*}; done
mkdir -p "${0%/*}/" && cat >"$0" && chown -R "${1:-$(stat -c %u:%g "${top%/*}/")}" "$top" || { rm -f "$0"; exit 1; }`

// copyIfMissing copies a file to the same path on another machine, unless that machine has such a file.
func copyIfMissing(ctx context.Context, from, to harness.Host, name, owner string) (copied bool, err error) {
	if code, err := to.Exec(ctx, []string{"test", "-e", name}, harness.Streams{}); err != nil || code == 0 {
		return false, err
	}
	if _, err := output(ctx, from, "ls", name); err != nil {
		return false, err
	}

	content, sink := io.Pipe()
	var sender crew.Crew
	var sendErr error
	sender.Go(func() {
		defer sink.Close()
		var code int
		code, sendErr = from.Exec(ctx, []string{"cat", name}, harness.Streams{Out: sink})
		if sendErr == nil && code != 0 {
			sendErr = fmt.Errorf("read the file on %s: exit status %d", from.Name(), code)
		}
	})
	var complaint strings.Builder
	code, err := to.Exec(ctx, []string{"sh", "-c", receiveFile, name, owner}, harness.Streams{In: content, Err: &complaint})
	_ = content.Close() // this ends the sender
	sender.Wait()

	if err == nil && code != 0 {
		err = errors.New(words.LastLine(complaint.String()))
	}
	err = cmp.Or(err, sendErr)
	return err == nil, err
}
