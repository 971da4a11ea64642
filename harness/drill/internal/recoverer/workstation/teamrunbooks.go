package workstation

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// TeamRunbooks are the runbooks that the team of a game day finds on the workstation.
type TeamRunbooks []*runbook.Runbook

// directoryOf returns the directory of a runbook's project on the workstation. The first project has the same path as in a
// drill.
func (all TeamRunbooks) directoryOf(rb *runbook.Runbook) string {
	first := slices.IndexFunc(all, func(other *runbook.Runbook) bool { return other.Files.Dir == rb.Files.Dir })
	if first == 0 {
		return runbookDir
	}
	return fmt.Sprintf("%s-%d", runbookDir, first+1)
}

// Paths returns the sorted paths of the runbooks on the workstation.
func (all TeamRunbooks) Paths() (paths []string) {
	for _, rb := range all {
		paths = append(paths, path.Join(all.directoryOf(rb), rb.Name))
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// OutagePage is the file next to the runbooks that says which of them to use.
const OutagePage = "README.md"

// OutagePages returns the sorted paths of the outage pages on the workstation.
func (all TeamRunbooks) OutagePages() (paths []string) {
	for _, rb := range all {
		page := path.Join(path.Dir(rb.Name), OutagePage)
		if slices.ContainsFunc(rb.Files.Files, func(f userdir.File) bool { return f.Name == page }) {
			paths = append(paths, path.Join(all.directoryOf(rb), page))
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// Command returns the path of a runbook on the workstation, and its arguments with passwords masked. Their placeholders are filled
// in once the recovery has begun. Notes after the command say what the team must copy first.
func (all TeamRunbooks) Command(s *site.Site, cluster *layout.Cluster, rb *runbook.Runbook) string {
	args := rb.Options.Args
	var handovers []handover
	if s.Recorder.Marked(harness.ProcedureBegan) {
		args = placeholderValues(s, cluster, rb).FillAll(args)
		handovers = handoversFor(s, cluster, rb)
	}
	var command strings.Builder
	command.WriteString(words.Quote(path.Join(all.directoryOf(rb), rb.Name)))
	for _, arg := range password.MaskArgs(args) {
		command.WriteString(" " + words.Quote(arg))
	}

	if rb.Options.On != "" {
		command.WriteString(" (copy it to " + rb.Options.On + ", and run it there)")
	}
	for _, h := range handovers {
		command.WriteString(noteOnCopying(h.file, rb))
	}
	return command.String()
}

// noteOnCopying tells the team to copy a backup that a drill would copy for the runbook, or returns "". The note has a condition,
// because the machines may share the storage of the backups.
func noteOnCopying(file harness.BackupFile, rb *runbook.Runbook) string {
	receiver := receiverOf(file, rb)
	if file.Host == "" || file.Lost || receiver == file.Host {
		return ""
	}
	return fmt.Sprintf(" (if %s lacks %s, first copy that file from %s)", cmp.Or(receiver, "the workstation"), file.Path, file.Host)
}

// CopyTo copies the runbooks to the workstation as a drill does, replacing their certificates and keys.
func (all TeamRunbooks) CopyTo(ctx context.Context, w *Workstation) error {
	if len(all) == 0 {
		return nil
	}
	h, err := w.machine(ctx, "")
	if err != nil {
		return err
	}

	for _, rb := range all {
		here := *rb
		here.Hosts = []string{""}
		r := &runner{runbook: &here, driver: driverOf(&here, w.layout.SSHUser), workstation: w}
		if err := r.makeStandIns(ctx); err != nil {
			return err
		}
		if err := r.install(ctx, "", h); err != nil {
			return err
		}
		if _, err := output(ctx, h, "sh", "-c", mergeCopy, runbookDir, path.Join(stagingDir, path.Base(all.directoryOf(rb)))); err != nil {
			return err
		}
	}
	if _, err := output(ctx, h, "sh", "-c", mergeCopy, stagingDir, path.Dir(runbookDir)); err != nil {
		return err
	}
	if _, err = output(ctx, h, append([]string{"chmod", "u+x"}, all.Paths()...)...); err != nil {
		return err
	}
	return all.writeBackupSettings(ctx, w.layout, h)
}

// writeBackupSettings puts the drill's destination of the starter backup job where the outage page says to look for it.
func (all TeamRunbooks) writeBackupSettings(ctx context.Context, cluster *layout.Cluster, h realhost.Host) error {
	if !cluster.HasStarterJob() {
		return nil
	}
	settings := "# The backups of this game day.\ndestination=" + words.Quote(cluster.Job.Files[0]) + "\n"
	if cluster.S3 != nil && len(cluster.S3.Endpoints) > 0 {
		settings += "s3_endpoint=" + words.Quote(cluster.S3.Endpoints[0]) + "\n"
	}
	for _, page := range all.OutagePages() {
		if err := h.Upload(ctx, path.Join(path.Dir(page), "backup.conf"), 0o644, strings.NewReader(settings)); err != nil {
			return err
		}
	}
	return nil
}

// stagingDir collects the projects, because each is first copied to runbookDir.
const stagingDir = ownDir + "/runbooks"

// mergeCopy moves the content of one directory into another.
const mergeCopy = `mkdir -p "$1" && cp -a "$0/." "$1" && rm -r "$0"`
