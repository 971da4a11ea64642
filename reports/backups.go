package reports

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// backupsOf returns the backups that the backup job took or attempted.
func backupsOf(ev *harness.Evidence) []Backup {
	struck, ok := ev.At(harness.Struck)
	if !ok {
		struck = math.MaxInt64
	}
	var list []Backup
	for _, b := range ev.Backups {
		is := Backup{
			Name: b.Name, File: b.File, Host: b.Host, At: b.Begun.Milliseconds(), Took: wholeMS(b.Took),
			Snapshot: wholeMS(b.Snapshot), Status: wholeMS(b.Status), Verify: wholeMS(b.Verify), Upload: wholeMS(b.Upload), Removed: b.Removed.Milliseconds(),
			Bytes: b.Bytes, Keys: b.Keys, Revision: b.Revision, Kept: b.KeptAt(struck), Problem: b.Problem,
		}
		if why, _ := ev.PassedOver(b.Name); is.Problem == "" && why != "" {
			is.Problem = "skipped after it was fetched: " + why
		}
		list = append(list, is)
	}
	return list
}

// BackupSchedule is harness.BackupSchedule in milliseconds. The intervals show how much data can be lost between two backups.
type BackupSchedule struct {
	Lines          []string `json:"lines"`
	Interval       int64    `json:"interval_ms"`
	RarestInterval int64    `json:"rarest_interval_ms"`
	RandomDelay    int64    `json:"random_delay_ms,omitempty"`
}

// UserJob describes the user's own backup job.
type UserJob struct {
	// UnknownTimer names the job's timer if the drill could not determine its schedule.
	UnknownTimer string `json:"unknown_timer,omitempty"`
}

func userJobOf(job *harness.BackupJobRecord) *UserJob {
	if job == nil {
		return nil
	}
	if job.Schedule == nil && strings.HasSuffix(job.Name, ".timer") {
		return &UserJob{UnknownTimer: job.Name}
	}
	return &UserJob{}
}

func backupScheduleOf(ev *harness.Evidence) *BackupSchedule {
	if ev.BackupJob == nil || ev.BackupJob.Schedule == nil {
		return nil
	}
	s := ev.BackupJob.Schedule
	return &BackupSchedule{Lines: slices.Clone(s.Lines), Interval: wholeMS(s.Interval), RarestInterval: wholeMS(s.RarestInterval), RandomDelay: s.RandomDelay.Milliseconds()}
}

// fetchesOf lists the backups that were copied to hosts. It omits backups that were inspected and rejected; Backup.Problem has
// the reason.
func fetchesOf(ev *harness.Evidence) []Fetch {
	var list []Fetch
	records := slices.Clone(ev.Fetches)
	slices.SortStableFunc(records, func(a, b harness.FetchRecord) int { return cmp.Compare(a.At, b.At) })
	for _, f := range records {
		if f.Brought {
			list = append(list, Fetch{
				Backup: f.Backup, Host: f.Host, At: f.At.Milliseconds(), Bytes: f.Bytes,
				Fetch: wholeMS(f.Read + f.Carry), Verify: wholeMS(f.Verify),
			})
		}
	}
	return list
}

func strikesOf(ev *harness.Evidence) []Strike {
	var list []Strike
	for _, f := range ev.Faults {
		list = append(list, Strike{Fault: f.Fault, By: f.By, Hosts: append([]string{}, f.Hosts...), At: f.At.Milliseconds(), Took: wholeMS(f.Took)})
	}
	return list
}

func momentsOf(ev *harness.Evidence) map[string]int64 {
	if len(ev.Marks) == 0 {
		return nil
	}
	moments := make(map[string]int64, len(ev.Marks))
	for mark, at := range ev.Marks {
		moments[string(mark)] = at.Milliseconds()
	}
	return moments
}
