package diagnosis

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// restoreOn returns the last snapshot restore on a host, or nil. A restore inside a script on the host is recognized by its log
// output.
func (d *drill) restoreOn(host string) *line {
	lines := d.on(host)
	if l := lastOf(lines, restores); l != nil {
		return l
	}
	logs := lists.Filter(lines, func(l *line) bool { return strings.Contains(printed(l.step), "restoring snapshot") })
	return lastOf(logs, does(harness.ActionChange), anything)
}

// fileRestoreOn returns the last line that unpacked or copied files after a host's data was removed, or nil. That is how a copy of
// the data directory is restored.
func (d *drill) fileRestoreOn(host string) *line {
	remover := d.lineOf(d.effect(host, harness.ObjectData, harness.ChangeRemoved, harness.ChangeReplaced))
	if remover == nil {
		return nil
	}
	unpacks := func(l *line) bool { return l.Program == "tar" || l.Program == "unzip" }
	return lastOf(append([]*line{remover}, d.after(remover)...), either(unpacks, fills(d.dataDir(host))))
}

// restoreFor returns the restore that made a host's data, which may have run elsewhere.
func (d *drill) restoreFor(host string) *line {
	return cmp.Or(d.restoreOn(host), lastOf(d.lines, restores))
}

// The log line of a restore that succeeded (Restore in etcdutl/snapshot).
var restoredLog = lazyregexp.New(`restored snapshot.*"path": ?"([^"]*)".*"data-dir": ?"([^"]*)"`)

// restoredPaths returns the backup and the data directory that a restore has logged, or "".
func restoredPaths(l *line) (backup, dir string) {
	if l != nil {
		if m := restoredLog.FindStringSubmatch(printed(l.step)); m != nil {
			return m[1], m[2]
		}
	}
	return "", ""
}

var inTheWay = lazyregexp.New(`not empty|-dir "[^"]*" exists`)

// restoreErrors are the errors of a restore, from etcdutl/snapshot and VerifyBootstrap in server/config.
var restoreErrors = []struct {
	pattern *lazyregexp.Regexp
	remedy  string
}{
	{inTheWay, "Move the old data directory aside first, or restore into a new one."},
	{lazyregexp.New(`missing hash|expected sha256`), "Check the backup before anything is changed; only a copy of member/snap/db needs --skip-hash-check."},
	{lazyregexp.New(`initial.cluster`), "Give each host its own --name and --initial-advertise-peer-urls, exactly as --initial-cluster lists them."},
}

// restoreError returns why a restore failed, and a remedy if its error needs one; "" if it was not seen to fail.
func (d *drill) restoreError(l *line) (why, remedy string) {
	if _, dir := restoredPaths(l); l == nil || dir != "" {
		return "", ""
	}
	minor := harness.MinorOf(d.EtcdVersion) // an unknown version counts as an old one
	if output := printed(l.step); minor >= 6 && restores(l) && l.Program == "etcdctl" &&
		(l.step.Input == "" || strings.Contains(output, "etcdctl snapshot")) {
		return "etcdctl snapshot restore was removed in etcd 3.6.", "Use etcdutl snapshot restore, with the same arguments."
	}
	message := toolError.FindString(printed(l.step))
	for _, e := range restoreErrors {
		if e.pattern.MatchString(message) {
			return quote(message), e.remedy
		}
	}
	if message != "" && d.printerOf(message, l.step) == l {
		return quote(message), ""
	}
	return "", ""
}

// dataNotRemoved detects a restore that was blocked by old data that an earlier line should have removed.
func dataNotRemoved(d *drill) *mistake {
	for _, host := range d.hosts(d.hasOldData) {
		restore := d.restoreOn(host)
		why, _ := d.restoreError(restore)
		if !inTheWay.MatchString(why) || d.documented() {
			continue
		}
		if m := futileRemoval(d.before(restore), pathIn(why), "the restore refused to write there"); m != nil {
			return m
		}
	}
	return nil
}

// futileRemoval blames the last line that should have emptied a directory but left its data. It returns nil without one.
func futileRemoval(lines []*line, dir, consequence string) *mistake {
	l := lastOf(lines, empties(dir))
	if l == nil {
		return nil
	}
	m := &mistake{text: fmt.Sprintf("The removal of the old data in %s on %s did not work, so %s.", dir, l.Host, consequence), line: l}
	if !slices.Contains(l.Operands, dir) {
		m.remedy = "Move that whole directory aside, as root and after etcd has exited."
	}
	if l.User == "root" && mentions("*")(l) {
		m.remedy = "Name the directory without *. The shell expands wildcards before sudo runs, as a user who cannot read the directory."
	}
	return m
}

// restoreFailed detects a failed restore. If the restore ended the recovery and there is no remedy to add, its own error is
// explanation enough, and the result is noDiagnosis.
func restoreFailed(d *drill) *mistake {
	for _, host := range d.Hosts {
		l := d.restoreOn(host)
		why, remedy := d.restoreError(l)
		if why == "" || d.restoredAt(host) > l.step.At {
			continue
		}
		if o := d.origin(host); o.Data == harness.NoData && o.At > l.step.At {
			return &mistake{fmt.Sprintf("etcd on %s was started without its data, after the restore had failed: %s", host, why), remedy, l}
		}
		if stop := d.failedStop(l); stop != nil && inTheWay.MatchString(why) {
			return &mistake{
				fmt.Sprintf("Stopping etcd on %s failed, and the restore refused to write into its data directory.", host),
				correctCommand + " Move the old data aside only after etcd has exited.", stop,
			}
		}
		if remedy == "" && d.failure != nil && d.failure.Step == l.Step {
			return noDiagnosis
		}
		return &mistake{fmt.Sprintf("The restore failed on %s: %s", host, why), remedy, l}
	}
	return nil
}

// failedStop returns the last attempt to stop etcd before a restore, if the attempt failed and etcd kept running. Otherwise it
// returns nil.
func (d *drill) failedStop(restore *line) *line {
	stop := lastOf(d.before(restore), all(stops, mentions("etcd")))
	start := d.lastStartBefore(restore.Host, restore.step.At)
	if stop == nil || start == nil || !failed(stop) || stop.step == restore.step {
		return nil
	}
	exited := func(e harness.HostExit) bool {
		return e.Host == restore.Host && e.At > start.At && e.At < restore.step.At
	}
	if slices.ContainsFunc(d.Exits, exited) || d.Gone[restore.Host] > start.At {
		return nil
	}
	return stop
}

// restoredWhileRunning returns the mistake of restoring while etcd was still running.
func (d *drill) restoredWhileRunning(text string, restore *line) *mistake {
	if l := d.kubeletStopper(restore.Host); l != nil {
		return &mistake{text, moveManifestFirst, l}
	}
	m := &mistake{text, "Stop etcd on every host, and wait until it has exited, before you replace the data.", restore}
	return d.unlessTried(m, lastOf(d.before(restore), all(stops, failed, mentions("etcd")), all(stops, failed)))
}

func startedDuringRestore(d *drill) *mistake {
	for _, host := range d.Hosts {
		l := cmp.Or(d.restoreOn(host), d.fileRestoreOn(host))
		o := d.origin(host)
		if l != nil && o.Data == harness.NoData && o.Unasked && o.At < l.step.At+l.step.Took && d.lastStart(host, func(s harness.HostStart) bool { return asked(s) && s.At < o.At }) == nil {
			return d.restoredWhileRunning(fmt.Sprintf("etcd on %s was not stopped, so it restarted on an empty data directory before the restore was done.",
				host), l)
		}
		if m := d.lostRace(host); m != nil {
			return m
		}
	}
	return nil
}

// lostRace detects a restore that failed because a running etcd wrote to the data directory after it had been emptied.
func (d *drill) lostRace(host string) *mistake {
	restore := d.restoreOn(host)
	if why, _ := d.restoreError(restore); !inTheWay.MatchString(why) {
		return nil
	}
	remover := d.lineOf(d.effect(host, harness.ObjectData, harness.ChangeRemoved, harness.ChangeReplaced))
	start := d.lastStartBefore(host, restore.step.At+restore.step.Took)
	if remover == nil || remover.step.At > restore.step.At || start == nil {
		return nil
	}
	exited := func(e harness.HostExit) bool {
		return e.Host == host && e.At > start.At && (e.At < remover.step.At || (e.Asked && e.At < restore.step.At+restore.step.Took))
	}
	if slices.ContainsFunc(d.Exits, exited) || d.Gone[host] > start.At || (start.At > d.began && !start.Unasked) {
		return nil
	}
	return d.restoredWhileRunning(fmt.Sprintf("etcd on %s was not stopped, so it wrote into the emptied data directory before the restore could.", host),
		restore)
}

// lastStartBefore returns the last start of a host's etcd by its supervisor before a moment, or nil.
func (d *drill) lastStartBefore(host string, at time.Duration) *harness.HostStart {
	return last(d.Starts, func(s harness.HostStart) bool { return s.Host == host && s.At < at && s.EtcdStart != nil && !s.ByHand })
}

// unusedRestore returns the restore on a host whose data no etcd has started from, or nil.
func (d *drill) unusedRestore(host string) *line {
	l := d.restoreOn(host)
	if l == nil || d.lastStart(host, func(s harness.HostStart) bool { return s.Data == harness.OtherData }) != nil {
		return nil
	}
	if _, dir := restoredPaths(l); dir == "" && l.step.Output.ExitCode != 0 {
		return nil
	}
	return l
}

func (d *drill) startedSince(host string, at time.Duration) bool {
	s := d.lastStart(host, supervised)
	return s != nil && s.At > at
}

func notStopped(d *drill) *mistake {
	hosts := d.hosts(func(h string) bool {
		l := d.unusedRestore(h)
		return l != nil && d.runs(h) && !d.startedSince(h, l.step.At)
	})
	if hosts == nil {
		return nil
	}
	return d.restoredWhileRunning(fmt.Sprintf("etcd on %s kept running through the restore, so it never read the restored data.", words.And(hosts)),
		d.restoreOn(hosts[0]))
}

// walNotRestored detects a restore without --wal-dir, for an etcd that keeps its write-ahead log apart from its data.
func walNotRestored(d *drill) *mistake {
	for _, host := range d.Hosts {
		l := d.unusedRestore(host)
		walDir := setting(d.Settings.After, host, "wal-dir")
		_, dir := restoredPaths(l)
		if dir == "" || walDir == "" || strings.HasSuffix(walDir, "/member/wal") || !d.startedSince(host, l.step.At) || (d.origin(host).Joins && d.serves(host)) {
			continue
		}
		if strings.Contains(printed(l.step), path.Join(dir, "member/wal")) && lastOf(d.after(l), all(fills(walDir), not(failed))) == nil {
			return &mistake{
				fmt.Sprintf("etcd on %s reads its write-ahead log from %s, but the restore wrote the new log under %s.", host, walDir, dir),
				fmt.Sprintf("Move %s aside too, restore with --wal-dir %[1]s, and make etcd's user the owner of that directory.", walDir), l,
			}
		}
	}
	return nil
}

// escapedLineBreak matches a line break in a value of etcd's log, which is JSON.
var escapedLineBreak = lazyregexp.New(`\\[nr]`)

func restoredElsewhere(d *drill) *mistake {
	for _, host := range d.Hosts {
		l := d.unusedRestore(host)
		if l == nil || !d.startedSince(host, l.step.At) || (d.origin(host).Joins && d.serves(host)) {
			continue
		}
		from := "from its old data"
		dataDir := d.dataDir(host)
		if !d.hasOldData(host) {
			from = "empty"
		}
		data := "the restored data"
		if _, dir := restoredPaths(l); dir != "" && byDocker(l) {
			data = "the data restored to " + describeContainerPath(l.Text, dir)
		} else if dir != "" && dir != dataDir {
			data = "the data restored to " + dir
		}
		m := &mistake{
			fmt.Sprintf("etcd on %s started %s, because %s is not in its data directory %s.", host, from, data, dataDir),
			"Restore into etcd's data directory, or point etcd (or its Pod's hostPath) at the new directory.", l,
		}
		if byDocker(l) {
			m.remedy = restoredInContainer(dataDir)
		}
		if _, dir := restoredPaths(l); escapedLineBreak.MatchString(dir) {
			m.remedy = "The value of --data-dir contains a line break. Remove it where the runbook sets that value."
		}
		mover := lastOf(d.after(l), either(fills(dataDir), fillsInContainer(setting(d.Settings.Before, host, "data-dir"))))
		switch {
		case mover == nil:
			return d.unlessTried(m, lastOf(d.after(l), all(triesEdit, either(naming("data-dir"), mentions(dataDir)))))
		case failed(mover):
			return d.unlessTried(m, mover)
		}
		return d.misplaced(m.text, mover)
	}
	return nil
}

// misplaced returns the mistake of a move or a copy into the data directory, after which etcd did not find the restored data.
func (d *drill) misplaced(text string, mover *line) *mistake {
	dataDir := d.dataDir(mover.Host)
	target := path.Clean(mover.target())
	m := &mistake{text, "Move the old data aside, and put the whole restored member directory, with snap and wal, directly in " + dataDir + ".", mover}
	switch {
	case inside(target, path.Join(dataDir, "member/snap")):
		wal := "its old write-ahead log"
		if !d.hasOldData(mover.Host) {
			wal = "no write-ahead log"
		}
		m.text = fmt.Sprintf("Only %s was put in place on %s, so etcd started with the restored database and %s.", target, mover.Host, wal)
	case byDocker(mover) && mover.Subcommand == "cp" && !strings.HasSuffix(mover.Operands[len(mover.Operands)-2], "/."):
		m.remedy = "Make sure that the restored member directory ends up directly in " + dataDir + ": " +
			"docker cp copies a directory's content only if the source ends in \"/.\"."
	case mover.Action == harness.ActionMove && !mentions("*")(mover) && (target == dataDir || target == path.Join(dataDir, "member")):
		m.remedy = "Make sure that the restored member directory ends up directly in " + dataDir + ": " +
			"if the target directory exists, mv moves the source inside it."
	}
	return m
}
