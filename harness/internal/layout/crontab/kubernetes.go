package crontab

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// IntervalOfCronJob is like LongestInterval, for the schedule of a CronJob. Kubernetes parses schedules with ParseStandard of
// github.com/robfig/cron/v3, which also accepts "?", "@every 6h" and a step after a single value.
func IntervalOfCronJob(schedule string) (time.Duration, error) {
	if span, ok := strings.CutPrefix(schedule, "@every "); ok {
		return time.ParseDuration(span)
	}
	if long, ok := nicknames[schedule]; ok {
		schedule = long
	}
	given := strings.Fields(strings.ReplaceAll(schedule, "?", "*"))
	if len(given) != len(fields) {
		return 0, fmt.Errorf("expected %d fields, got %d", len(fields), len(given))
	}
	highest := [...]int{59, 23, 31, 12, 6}
	var isAny [len(fields)]bool
	for i := range given {
		items := strings.Split(given[i], ",")
		for n, item := range items {
			if from, step, ok := strings.Cut(item, "/"); ok && !strings.ContainsAny(from, "*-") {
				items[n] = fmt.Sprintf("%s-%d/%s", from, highest[i], step)
			}
		}
		given[i] = strings.Join(items, ",")
		isAny[i] = slices.Contains(items, "*") || slices.Contains(items, "*/1")
	}
	s, err := parseSchedule(strings.Join(given, " "))
	if err != nil {
		return 0, err
	}
	s.eitherDay = !isAny[2] && !isAny[4] // robfig/cron treats */N with N > 1 as a range, not a wildcard (getRange)
	return LongestInterval([]Entry{{Schedule: s}}), nil
}
