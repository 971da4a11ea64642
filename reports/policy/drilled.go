package policy

import (
	"cmp"
	"slices"

	"github.com/etcd-firedrill/firedrill/reports"
)

// Backup is one backup that a drill's backup job took or attempted. Phases that did not occur are 0.
type Backup struct {
	Name     string `json:"name"`
	Snapshot int64  `json:"snapshot_ms,omitempty"` // saved on its host, and pulled off it
	Verify   int64  `json:"verify_ms,omitempty"`
	Upload   int64  `json:"upload_ms,omitempty"`
	Bytes    int64  `json:"bytes,omitempty"`
	Keys     int64  `json:"keys,omitempty"`
	// Completed is true if the backup was stored before the fault, even if it was later removed or skipped.
	Completed bool `json:"completed"`
	// UnderWay is how long the backup had been running at the time of the fault, or 0.
	UnderWay int64  `json:"under_way_ms,omitempty"`
	Restored bool   `json:"restored,omitempty"` // the one that was fetched last
	Problem  string `json:"problem,omitempty"`  // why it was not kept, or was skipped when it was fetched
}

// HostTimes has one host's timings for the restored backup. Phases that did not occur on the host are 0.
type HostTimes struct {
	Host    string `json:"host"`
	Fetch   int64  `json:"fetch_ms,omitempty"`  // from the store to the host
	Verify  int64  `json:"verify_ms,omitempty"` // between the download and the copy to the host
	Restore int64  `json:"restore_ms,omitempty"`
}

// LongestBackup returns the longest time that any of the run's backups took to become restorable, or 0 if unknown. A policy can
// lose this much in addition to its interval, whichever backup was restored. As in check.LossWithinPolicy, a backup in progress
// at the fault counts with its elapsed time, up to twice the longest completed backup. Time after the fault is not attributed
// to the policy.
func (r Run) LongestBackup() int64 {
	var longest, underWay int64
	for _, b := range r.Backups {
		if b.Completed || b.Restored {
			longest = max(longest, b.Snapshot+b.Verify+b.Upload)
		} else {
			underWay = max(underWay, b.UnderWay)
		}
	}
	return max(longest, min(underWay, 2*longest))
}

// restoredOf is the name of the backup that was restored; "": none was fetched.
func restoredOf(r reports.Report) string {
	if len(r.Fetches) == 0 {
		return ""
	}
	return r.Fetches[len(r.Fetches)-1].Backup
}

func backupsOf(r reports.Report) []Backup {
	restored := restoredOf(r)
	var list []Backup
	for _, b := range r.Backups {
		is := Backup{
			Name: b.Name, Snapshot: b.Snapshot, Verify: b.Verify, Upload: b.Upload, Bytes: b.Bytes, Keys: b.Keys, Problem: b.Problem,
			Completed: b.Kept, Restored: b.Name != "" && b.Name == restored,
		}
		switch before := len(r.Strikes) == 0 || b.At+b.Took <= r.Strikes[0].At; {
		case before && b.Removed > 0: // it was stored until the retention policy removed it
			is.Completed = true
		case !before && !b.Kept:
			is.UnderWay = max(r.Strikes[0].At-b.At, 0)
		}
		list = append(list, is)
	}
	return list
}

// hostsOf returns the timings of each host that received the backup or ran a restore, in natural order (m2 before m10).
func hostsOf(r reports.Report) []HostTimes {
	var hosts []HostTimes
	of := func(name string) *HostTimes {
		i := slices.IndexFunc(hosts, func(h HostTimes) bool { return h.Host == name })
		if i < 0 {
			i = len(hosts)
			hosts = append(hosts, HostTimes{Host: name})
		}
		return &hosts[i]
	}
	restored := restoredOf(r)
	for _, f := range r.Fetches {
		if f.Backup == restored && r.Cluster == "" { // a runbook fetches the backup itself
			h := of(f.Host)
			h.Fetch = max(h.Fetch, f.Fetch)
			h.Verify = max(h.Verify, f.Verify)
		}
	}
	for _, s := range r.Steps {
		if s.Phase == "restore" {
			of(s.Host).Restore += s.Took
		}
	}
	slices.SortFunc(hosts, func(a, b HostTimes) int {
		return cmp.Or(cmp.Compare(len(a.Host), len(b.Host)), cmp.Compare(a.Host, b.Host))
	})
	return hosts
}

// newestAge returns the age of the newest restorable backup at the time of the fault, or 0 if there was none.
func newestAge(r reports.Report) int64 {
	var age int64
	for _, b := range r.Backups {
		if len(r.Strikes) > 0 && b.Kept && b.Problem == "" {
			age = max(r.Strikes[0].At-b.At, 0) // they are in order
		}
	}
	return age
}

// slowest is how long the slowest of the backups took, until it could be restored.
func slowest(backups []reports.Backup) int64 {
	var ms int64
	for _, b := range backups {
		if b.Problem == "" {
			ms = max(ms, b.Snapshot+b.Verify+b.Upload)
		}
	}
	return ms
}

func (b Backup) negative() bool {
	return min(b.Snapshot, b.Verify, b.Upload, b.UnderWay, b.Bytes, b.Keys) < 0
}

func (h HostTimes) negative() bool { return min(h.Fetch, h.Verify, h.Restore) < 0 }
