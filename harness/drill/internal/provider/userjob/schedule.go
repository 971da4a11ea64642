package userjob

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/crontab"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Schedule returns the schedule that a drill would record for the cluster's job, but starts no host. It returns nil if the job
// has none, and for a timer if the hosts' image is not built yet.
func Schedule(ctx context.Context, cluster *layout.Cluster, images realhost.Inspector) (*harness.BackupSchedule, error) {
	if cluster.Job.InKubernetes != nil {
		return cronJobSchedule(cluster.Job.InKubernetes), nil
	}

	inImage := func(ctx context.Context, args ...string) (output string, code int, err error) {
		code = exitOfMissingProgram
		images.Inspect(ctx, cluster, func(found realhost.Images) {
			if found.Host.Run != nil {
				output, code, err = found.Host.Run(ctx, realhost.Command{Argv: analyzeCommand(args)})
			}
		})
		return output, code, err
	}
	var hosts []scheduledHost
	for _, m := range cluster.Hosts() {
		if m.Job != nil {
			hosts = append(hosts, scheduledHost{name: m.Hostname, job: m.Job, analyze: inImage})
		}
	}
	return scheduleOnHosts(ctx, cluster.Job, starterOf(cluster.Job), hosts)
}

func cronJobSchedule(job *layout.CronJob) *harness.BackupSchedule {
	return &harness.BackupSchedule{Lines: []string{job.Manifests.Schedule().Text()}, Interval: job.Interval, RarestInterval: job.Interval}
}

// scheduledHost is a host whose schedule is read. It need not be running.
type scheduledHost struct {
	name    string
	job     *layout.HostJob
	analyze analyzer
}

// scheduleOnHosts returns the schedule of a job on all its hosts, or nil unless every host has a known schedule.
func scheduleOnHosts(ctx context.Context, job *layout.BackupJob, s starter, hosts []scheduledHost) (*harness.BackupSchedule, error) {
	var lines []string
	var intervals []time.Duration
	known := len(hosts) > 0
	for _, h := range hosts {
		ownLines, ownIntervals, err := s.intervals(ctx, h)
		if err != nil {
			return nil, fmt.Errorf("read the schedule of %s on %s: %w", job.Name(), h.name, err)
		}
		known = known && len(ownIntervals) > 0
		lines = append(lines, ownLines...)
		intervals = append(intervals, ownIntervals...)
	}
	if !known {
		return nil, nil
	}
	slices.Sort(lines)
	lines = slices.Compact(lines)

	merged, delay, err := mergeHosts(ctx, hosts)
	if err != nil {
		return nil, fmt.Errorf("read the random delay of %s: %w", job.Name(), err)
	}
	schedule := &harness.BackupSchedule{Lines: lines, Interval: slices.Min(intervals), RarestInterval: slices.Max(intervals), RandomDelay: delay}
	if len(hosts) == 1 || len(lines) == 1 {
		return schedule, nil
	}

	// Hosts that take turns run the job more often than any one of them does.
	_, together, err := s.intervals(ctx, merged)
	if err != nil {
		return nil, fmt.Errorf("read the combined schedule of %s: %w", job.Name(), err)
	}
	schedule.Interval = slices.Min(slices.Concat(intervals, together))
	if job.Starter { // each of its runs saves the whole cluster's data
		schedule.RarestInterval = schedule.Interval
	}
	return schedule, nil
}

// mergeHosts returns an unnamed host with the cron entries and calendar events of all hosts, and their longest random delay.
func mergeHosts(ctx context.Context, hosts []scheduledHost) (merged scheduledHost, delay time.Duration, _ error) {
	var all layout.HostJob
	for _, h := range hosts {
		all.Entries = append(all.Entries, h.job.Entries...)
		all.Timer.Calendar = append(all.Timer.Calendar, h.job.Timer.Calendar...)
		if h.job.Timer.RandomDelay == "" {
			continue
		}

		output, _, err := h.analyze(ctx, "timespan", "--", h.job.Timer.RandomDelay)
		if err != nil {
			return scheduledHost{}, 0, fmt.Errorf("run systemd-analyze on %s: %w", h.name, err)
		}
		if own := spanIn(output); own > delay {
			delay = own
			all.Timer.RandomDelay = h.job.Timer.RandomDelay
		}
	}

	slices.Sort(all.Timer.Calendar)
	all.Timer.Calendar = slices.Compact(all.Timer.Calendar)
	return scheduledHost{job: &all, analyze: hosts[0].analyze}, delay, nil
}

// cronIntervals returns the longest interval of all entries together, and of each command alone. The drill does not know which
// of the commands a backup needs.
func cronIntervals(entries []crontab.Entry) []time.Duration {
	byCommand := map[string][]crontab.Entry{}
	for _, e := range entries {
		byCommand[e.Command] = append(byCommand[e.Command], e)
	}
	intervals := []time.Duration{crontab.LongestInterval(entries)}
	for _, same := range byCommand {
		intervals = append(intervals, crontab.LongestInterval(same))
	}
	return intervals
}

// analyzer runs systemd-analyze(1), which reads calendar events and time spans as a timer does.
type analyzer func(ctx context.Context, args ...string) (output string, code int, err error)

func (h jobHost) analyze(ctx context.Context, args ...string) (string, int, error) {
	var printed strings.Builder
	code, err := h.machine.Exec(ctx, analyzeCommand(args), harness.Streams{Out: &printed})
	return printed.String(), code, err
}

func analyzeCommand(args []string) []string {
	return append([]string{"/usr/bin/env", "TZ=UTC", "LC_ALL=C", "systemd-analyze"}, args...)
}

// exitOfMissingProgram is the status of env(1) if there is no systemd-analyze.
const exitOfMissingProgram = 127

// exitOfBadValue is the status of systemd-analyze for a value that a timer ignores.
const exitOfBadValue = 1

// timerInterval returns the longest time between two starts by a timer, or 0 if it does not elapse repeatedly. known is false if
// the host cannot tell.
func timerInterval(ctx context.Context, t layout.Timer, analyze analyzer) (interval time.Duration, known bool, err error) {
	known = !strings.Contains(strings.Join(t.Lines(), ""), "%") // only the unit can replace a specifier
	ask := func(args ...string) string {
		if !known {
			return ""
		}
		output, code, failure := analyze(ctx, args...)
		known = failure == nil && code <= exitOfBadValue
		err = failure
		return output
	}
	var events [][]time.Time
	for _, event := range t.Calendar {
		list := func(count int) []time.Time {
			return elapsesIn(ask("calendar", fmt.Sprint("--iterations=", count), "--", timeZone.ReplaceAllString(event, "")))
		}
		times := list(usualElapses)
		if len(times) == usualElapses && times[usualElapses-1].Sub(times[0]) < longAgo {
			times = list(maxElapses)
		}
		events = append(events, times)
	}
	intervals := []time.Duration{longestBetween(events)}
	for _, span := range slices.Concat(t.AfterStart, t.AfterEnd) {
		intervals = append(intervals, spanIn(ask("timespan", "--", span)))
	}
	intervals = slices.DeleteFunc(intervals, func(d time.Duration) bool { return d == 0 })
	if len(intervals) > 0 {
		interval = slices.Min(intervals)
	}
	if interval > 0 && t.RandomDelay != "" {
		interval += spanIn(ask("timespan", "--", t.RandomDelay))
	}
	return interval, known, err
}

const (
	// usualElapses covers more than a year of a timer that elapses every six hours.
	usualElapses = 1_700
	// maxElapses covers more than a week of a timer that elapses every minute.
	maxElapses = 11_000
)

var (
	// timeZone matches the end of a calendar event. The hosts may lack that zone, and it changes no interval by more than an hour.
	timeZone     = lazyregexp.New(`\s+[A-Z][\w/+-]*$`)
	microseconds = lazyregexp.New(`(?m)^\s*us: (\d+)$`)
)

// elapsesIn returns the times that `systemd-analyze calendar` has printed.
func elapsesIn(output string) (times []time.Time) {
	for line := range strings.Lines(output) {
		label, value, _ := strings.Cut(line, ": ")
		if !strings.HasSuffix(label, "elapse") && !strings.Contains(label, "#") {
			continue
		}
		if at, err := time.Parse("Mon 2006-01-02 15:04:05 UTC", strings.TrimSpace(value)); err == nil {
			times = append(times, at)
		}
	}
	return times
}

// spanIn returns the duration that `systemd-analyze timespan` has printed, or 0 if it is invalid or infinite.
func spanIn(output string) time.Duration {
	m := microseconds.FindStringSubmatch(output)
	if m == nil {
		return 0
	}
	const fitsDuration = 54 // bits
	n, err := strconv.ParseInt(m[1], 10, fitsDuration)
	if err != nil {
		return 0
	}
	return time.Duration(n) * time.Microsecond
}

// longestBetween returns the longest time between two elapses of any of the events, as far as all of them were listed.
func longestBetween(events [][]time.Time) (longest time.Duration) {
	all := slices.Concat(events...)
	for _, times := range events {
		if len(times) == usualElapses || len(times) == maxElapses {
			all = slices.DeleteFunc(all, func(at time.Time) bool { return at.After(times[len(times)-1]) })
		}
	}
	slices.SortFunc(all, time.Time.Compare)
	for i := 1; i < len(all); i++ {
		longest = max(longest, all[i].Sub(all[i-1]))
	}
	return longest
}
