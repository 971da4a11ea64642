package check

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// NothingChanged holds when a procedure that refused to run left the cluster unchanged. After the procedure began, no etcd may
// have been stopped or started, no host added or removed, and no data replaced. Each host must have the same manifest and data
// files, and each etcd that should be running must list the same members as before the fault.
type NothingChanged struct{ none }

// Name returns "nothing-changed".
func (NothingChanged) Name() string { return "nothing-changed" }

// Claim returns the statement that is true if the check passes.
func (NothingChanged) Claim() string {
	return "the procedure changed nothing: no etcd was stopped or started, manifests and data are the same, and each etcd lists the same members"
}

// Judge looks for actions, changed files and changed member lists.
func (NothingChanged) Judge(ev *harness.Evidence) harness.Result {
	began, ok := ev.At(harness.ProcedureBegan)
	if !ok {
		return notSeen("the procedure never started")
	}
	wrong := actionsSince(ev, began)
	altered, unseen := compareDisks(ev)
	others, missingLists := compareMemberLists(ev)
	if ev.Starts == nil {
		unseen = append(unseen, "the starts of etcd were not recorded")
	}
	return conclude(slices.Concat(wrong, altered, others), append(unseen, missingLists...), "hosts, manifests, data and members are the same as before")
}

// actionsSince lists the actions on etcd processes and hosts since a moment.
func actionsSince(ev *harness.Evidence, since time.Duration) (wrong []string) {
	if at, replaced := ev.At(harness.HistoryReplaced); replaced {
		wrong = append(wrong, fmt.Sprintf("the members' data was replaced at %.2f s", at.Seconds()))
	}

	add := func(at time.Duration, format string, args ...any) {
		if at >= since {
			wrong = append(wrong, fmt.Sprintf(format, args...)+fmt.Sprintf(" at %.2f s", at.Seconds()))
		}
	}
	for _, e := range ev.Exits {
		add(e.At, "etcd on %s %s", e.Host, e.EtcdExit)
	}
	for _, s := range ev.Starts {
		add(s.At, "etcd on %s was started", s.Host)
	}
	for _, p := range ev.Power {
		add(p.At, "%s was powered %s", p.Host, onOff(p.On))
	}
	for _, host := range slices.Sorted(maps.Keys(ev.Gone)) {
		add(ev.Gone[host], "%s was destroyed", host)
	}
	return wrong
}

func onOff(on bool) string {
	if on {
		return "on"
	}
	return "off"
}

// compareMemberLists compares each member's list with its list before the fault. A host that was off or had no manifest need
// not answer, because no etcd should run there.
func compareMemberLists(ev *harness.Evidence) (wrong, missing []string) {
	hosts := slices.DeleteFunc(slices.Clone(ev.Hosts), func(host string) bool {
		was, ok := diskOf(ev.DisksBegan, host)
		runsNoEtcd := was.Off || was.Manifest == ""
		return ok && was.Error == "" && runsNoEtcd
	})

	views, missing := finalViews(ev, hosts)
	for _, is := range views {
		switch was, asked := viewOf(ev.Before, is.Host); {
		case !asked:
			wrong = append(wrong, is.Host+" is a new host")
		case was.Error != "":
			missing = append(missing, is.Host+" did not respond before the fault")
		case was.Membership() != is.Membership():
			wrong = append(wrong, fmt.Sprintf("%s lists %s, but before the fault it listed %s", is.Host, is.Membership(), was.Membership()))
		}
	}
	return wrong, missing
}

// compareDisks compares the manifest and the data of each host with those when the procedure began.
func compareDisks(ev *harness.Evidence) (wrong, missing []string) {
	if len(ev.DisksBegan) == 0 || len(ev.DisksAfter) == 0 {
		return nil, []string{"the hosts' disks were not read both before and after the procedure"}
	}

	for _, host := range ev.Hosts {
		was, then := diskOf(ev.DisksBegan, host)
		is, now := diskOf(ev.DisksAfter, host)
		switch {
		case !then:
			wrong = append(wrong, host+" did not exist when the procedure began")
		case !now:
			missing = append(missing, "the disk of "+host+" was not read at the end")
		case was.Error != "" || is.Error != "":
			missing = append(missing, fmt.Sprintf("the disk of %s could not be read: %s", host, cmp.Or(was.Error, is.Error)))
		case was.Off != is.Off:
			wrong = append(wrong, fmt.Sprintf("%s is powered %s, but was not when the procedure began", host, onOff(!is.Off)))
		case !is.Off:
			altered, unsure := compareDisk(was, is)
			wrong = append(wrong, altered...)
			missing = append(missing, unsure...)
		}
	}

	for _, was := range ev.DisksBegan {
		// A new host that was ordered for the recovery and never used is not a loss.
		if !slices.Contains(ev.Hosts, was.Host) && !was.Bare() {
			wrong = append(wrong, was.Host+" no longer exists")
		}
	}
	return wrong, missing
}

// diskOf returns the contents of one host's disk; ok is false if it was not read.
func diskOf(disks []harness.HostDisk, host string) (d harness.HostDisk, ok bool) {
	return find(disks, func(d harness.HostDisk) bool { return d.Host == host })
}

// compareDisk compares one host's disk with its earlier state. unsure lists changes that etcd may have made by itself.
func compareDisk(was, is harness.HostDisk) (wrong, unsure []string) {
	blame := func(format string, args ...any) {
		wrong = append(wrong, fmt.Sprintf(format, args...)+" on "+is.Host)
	}

	switch {
	case was.Manifest == is.Manifest:
		// The manifest is unchanged.
	case is.Manifest == "":
		blame("etcd's manifest is gone")
	case was.Manifest == "":
		blame("there is a new etcd manifest")
	default:
		blame("etcd's manifest has changed")
	}

	gone := "/" // the last directory that was removed or replaced: its files are not reported one by one
	for _, f := range was.Files {
		switch now, there := fileAt(is.Files, f.Path); {
		case there && now.Inode == f.Inode:
			// It is still the same file.
		case strings.HasPrefix(f.Path, gone+"/"):
			// Its directory is reported already.
		case there:
			gone = f.Path
			blame("%s was replaced", f.Path)
		case countNewerFiles(f.Path, is.Files) >= harness.KeptFiles:
			// etcd purges a file when it has this many newer ones.
		case countNewerFiles(f.Path, is.Files) > 0:
			unsure = append(unsure, fmt.Sprintf("cannot determine whether etcd itself removed %s on %s", f.Path, is.Host))
		default:
			gone = f.Path
			blame("%s is gone", f.Path)
		}
	}

	for _, f := range is.Files {
		_, existed := fileAt(was.Files, f.Path)
		mayBeFromEtcd := is.Manifest != "" && isRotatedByEtcd(f.Path)
		if !existed && !mayBeFromEtcd {
			blame("%s is new", f.Path)
		}
	}

	if was.Database && !is.Database {
		blame("the database file no longer holds a database")
	}
	if was.LogHead != "" && was.LogHead != is.LogHead && was.OldestLog() == is.OldestLog() {
		blame("the write-ahead log was replaced")
	}
	return wrong, unsure
}

func fileAt(files []harness.DiskFile, path string) (f harness.DiskFile, there bool) {
	return find(files, func(f harness.DiskFile) bool { return f.Path == path })
}

// isRotatedByEtcd reports whether etcd creates and removes such files by itself.
func isRotatedByEtcd(file string) bool {
	return path.Ext(file) == harness.LogExt || path.Ext(file) == harness.SnapshotExt
}

// countNewerFiles counts the newer files of the same kind as one that is gone. It returns 0 if there is an older one, because etcd
// would have removed that first.
func countNewerFiles(gone string, files []harness.DiskFile) (newer int) {
	if !isRotatedByEtcd(gone) {
		return 0
	}
	for _, f := range files {
		sameKind := path.Dir(f.Path) == path.Dir(gone) && path.Ext(f.Path) == path.Ext(gone)
		if !sameKind {
			continue
		}
		if f.Path < gone {
			return 0
		}
		newer++
	}
	return newer
}
