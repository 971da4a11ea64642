package policy

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// intervalTolerance is the share by which a policy's interval may differ from the job's schedule. It allows "30d" for a monthly
// job. The loss is still computed from the exact schedule.
const intervalTolerance = 0.05

// maxScheduleText is how many characters of the schedule's lines a verdict quotes.
const maxScheduleText = 120

// BackupSchedule returns the schedule of the user's backup job, or nil if no drill saw one. If the job was edited during the
// sweep, it returns the schedule that can lose the most.
func (r Result) BackupSchedule() *reports.BackupSchedule {
	var worst *reports.BackupSchedule
	for _, run := range r.Runs {
		if run.Schedule == nil {
			continue
		}
		if worst == nil || run.Schedule.RarestInterval > worst.RarestInterval {
			worst = run.Schedule
		}
	}
	return worst
}

// intervals returns the bounds of the time between two backups in production, in milliseconds. They differ only if the commands
// or hosts of the user's job have different schedules.
func (r Result) intervals() (shortest, longest int64) {
	if s := r.BackupSchedule(); s != nil {
		return s.Interval, s.RarestInterval
	}
	return milliseconds(r.Policy.Interval), milliseconds(r.Policy.Interval)
}

// PossibleLoss returns the longest period of writes that can be lost in production after a number of consecutive failed backups,
// in milliseconds. It returns 0 if no counted run shows how long a backup takes.
func (r Result) PossibleLoss(failedBackups int) int64 {
	backup := r.longestBackup()
	if backup == 0 {
		return 0
	}
	_, interval := r.intervals()
	return lossOf(interval, backup) + int64(failedBackups)*max(interval, backup)
}

// lossOf returns the loss if a failure comes just before a backup is stored. If a backup takes longer than the interval, the next
// one begins as soon as it can.
func lossOf(interval, backup int64) int64 { return max(interval, backup) + backup }

// longestBackup returns the duration of the longest backup in the counted runs, or 0.
func (r Result) longestBackup() (ms int64) {
	for _, run := range r.RequestedRuns() {
		if run.Counts() {
			ms = max(ms, run.LongestBackup())
		}
	}
	return ms
}

// HasUserJob reports whether the user's own job took the backups.
func (r Result) HasUserJob() bool {
	return slices.ContainsFunc(r.Runs, func(run Run) bool { return run.UserJob != nil || run.Schedule != nil })
}

// unknownSchedule explains that a drill could not determine the schedule of the job's timer. Otherwise it returns "".
func (r Result) unknownSchedule() string {
	for _, run := range r.Runs {
		if run.UserJob != nil && run.UserJob.UnknownTimer != "" {
			return "the schedule of " + words.Clip(run.UserJob.UnknownTimer, maxScheduleText) + " could not be read"
		}
	}
	return ""
}

// AgreesWith reports whether the policy's interval describes a schedule, with or without its random delay.
func (p Policy) AgreesWith(s harness.BackupSchedule) bool {
	stated := time.Duration(p.Interval)
	tolerance := time.Duration(intervalTolerance * float64(stated))
	return stated+tolerance >= s.Interval-s.RandomDelay && stated-tolerance <= s.RarestInterval
}

// ScheduleWords describes the job's schedule, such as "every 1 h to 24 h". It returns "" if no drill saw one.
func (r Result) ScheduleWords() string {
	s := r.BackupSchedule()
	if s == nil {
		return ""
	}

	text := "every " + plain(s.Interval)
	if s.RarestInterval > s.Interval {
		text += " to " + plain(s.RarestInterval)
	}
	if s.RandomDelay > 0 {
		text += " at worst, including a random delay of " + plain(s.RandomDelay)
	}
	return text
}

// judgeSchedule compares the policy's interval with the schedule of the user's backup job. ok is false if the job has none.
func (r Result) judgeSchedule() (v Verdict, ok bool) {
	v.Target = TargetSchedule
	s := r.BackupSchedule()
	if s != nil {
		job := fmt.Sprintf("the backup job runs %s (%s)", r.ScheduleWords(), words.Clip(strings.Join(s.Lines, "; "), maxScheduleText))
		schedule := harness.BackupSchedule{Interval: duration(s.Interval), RarestInterval: duration(s.RarestInterval), RandomDelay: duration(s.RandomDelay)}
		if !r.Policy.AgreesWith(schedule) {
			v.Verdict = harness.Violated
			v.Detail = fmt.Sprintf("the policy's interval is %s, but %s", r.Policy.Interval.Words(), job)
			return v, true
		}
		v.Verdict = harness.Held
		v.Detail = job + ", which matches the policy"
	}

	if why := r.unknownSchedule(); why != "" {
		v.Verdict = harness.Inconclusive
		v.Detail = why + "; firedrill needs a repeating schedule without % specifiers, and systemd-analyze on the hosts"
		return v, true
	}
	return v, s != nil
}
