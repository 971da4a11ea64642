package crontab

import (
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Schedule says when cron starts a command. The zero value never starts it.
type Schedule struct {
	Text string // as it is written
	// NeedsCronie is true if a weekday range ends at 0 or sun, as in mon-sun. cronie treats that end as 7 (get_range in its
	// src/entry.c), whereas Debian's cron treats the range as empty.
	NeedsCronie bool

	minutes, hours, days, months, weekdays set
	// eitherDay is true if neither the day of the month nor the weekday begins with an asterisk. A day then needs to match only
	// one of them (crontab(5)).
	eitherDay bool
}

// set has one bit for each value of a field.
type set uint64

func (s set) has(value int) bool { return s&(1<<value) != 0 }

// first returns the lowest value.
func (s set) first() int { return bits.TrailingZeros64(uint64(s)) }

// field is one of the five fields of a schedule.
type field struct {
	name      string
	low, high int
	names     string // the space-separated names of its values, starting at low
}

var fields = [...]field{
	{name: "minute", high: 59},
	{name: "hour", high: 23},
	{name: "day of the month", low: 1, high: 31},
	{name: "month", low: 1, high: 12, names: "jan feb mar apr may jun jul aug sep oct nov dec"},
	{name: "weekday", high: 7, names: "sun mon tue wed thu fri sat"},
}

var nicknames = map[string]string{
	"@hourly": "0 * * * *", "@daily": "0 0 * * *", "@midnight": "0 0 * * *", "@weekly": "0 0 * * 0",
	"@monthly": "0 0 1 * *", "@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *",
}

// wrapsToSunday matches a range of weekdays from a later day to the Sunday with the number 0.
var wrapsToSunday = lazyregexp.New(`(?i)\b([1-6]|mon|tue|wed|thu|fri|sat)-(?:0|sun)(,|$)`)

// parseSchedule parses five fields, or a nickname such as @daily.
func parseSchedule(text string) (Schedule, error) {
	s := Schedule{Text: strings.Join(strings.Fields(text), " ")}
	given := strings.Fields(text)
	if long, ok := nicknames[s.Text]; ok {
		given = strings.Fields(long)
	}
	if wrapsToSunday.MatchString(given[4]) {
		given[4] = wrapsToSunday.ReplaceAllString(given[4], "${1}-7${2}")
		s.NeedsCronie = true
	}
	for i, values := range []*set{&s.minutes, &s.hours, &s.days, &s.months, &s.weekdays} {
		for item := range strings.SplitSeq(given[i], ",") {
			more, err := fields[i].parse(item)
			if err != nil {
				return Schedule{}, fmt.Errorf("cron rejects the %s %q, because %w", fields[i].name, given[i], err)
			}
			*values |= more
		}
	}
	if s.weekdays.has(7) { // Sunday has two numbers
		s.weekdays |= 1 << time.Sunday
	}
	s.eitherDay = given[2][0] != '*' && given[4][0] != '*'
	return s, nil
}

// listItem matches a star, a value or a range, and a step. Debian's cron ignores the rest.
var listItem = lazyregexp.New(`^(?:(\*)|(\w+)(?:-(\w*))?)(?:/(\w*))?`)

// parse returns the values of one item of a list. A range that runs backwards has none.
func (f field) parse(item string) (values set, err error) {
	if strings.HasPrefix(item, "~") { // cronie chooses one value at random
		return 1 << f.low, nil
	}
	m := listItem.FindStringSubmatch(item)
	if m == nil {
		return 0, errors.New("each list item must begin with a value or an asterisk")
	}
	star := m[1] != ""
	isRange := strings.Contains(m[0], "-")
	hasStep := strings.Contains(m[0], "/")
	from := f.low
	to := f.high
	step := 1
	if !star {
		if from, err = f.value(m[2]); err != nil {
			return 0, err
		}
		to = from
	}
	if isRange {
		if to, err = f.value(m[3]); err != nil {
			return 0, err
		}
	}
	if hasStep {
		if step, err = strconv.Atoi(m[4]); err != nil || step == 0 {
			return 0, errors.New("a step must be a number above 0")
		}
		if !star && !isRange {
			return 0, fmt.Errorf("a step requires an asterisk or a range, as in %d-%d/%d", from, f.high, step)
		}
	}
	for value := from; value <= to; value += min(step, f.high+1) {
		values |= 1 << value
	}
	return values, nil
}

// value returns the number of a value or of its name.
func (f field) value(text string) (int, error) {
	if at := slices.Index(strings.Fields(f.names), strings.ToLower(text)); at >= 0 {
		return f.low + at, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < f.low || n > f.high {
		return 0, fmt.Errorf("%q is not a value from %d to %d", text, f.low, f.high)
	}
	return n, nil
}

func (s Schedule) runsOn(day time.Time) bool {
	byDate := s.days.has(day.Day())
	byWeekday := s.weekdays.has(int(day.Weekday()))
	return s.months.has(int(day.Month())) && ((byDate && byWeekday) || (s.eitherDay && (byDate || byWeekday)))
}

// firstMinute returns the minute of the day at which the schedule first runs.
func (s Schedule) firstMinute() int { return 60*s.hours.first() + s.minutes.first() }

// LongestInterval returns the longest time between two starts by any of the entries, without daylight saving time. It
// returns 0 if cron does not start them repeatedly, as on the 31st of February.
func LongestInterval(entries []Entry) (longest time.Duration) {
	const years = 9 // long enough to include two leap days
	begin := time.Date(2023, time.January, 1, 0, 0, 0, 0, time.UTC)
	end := begin.AddDate(years, 0, 0)
	last := time.Duration(-1)
	for day := begin; day.Before(end); day = day.AddDate(0, 0, 1) {
		midnight := day.Sub(begin)
		for hour, minutes := range startsOn(day, entries) {
			for ; minutes != 0; minutes &= minutes - 1 {
				start := midnight + time.Duration(60*hour+minutes.first())*time.Minute
				if last >= 0 {
					longest = max(longest, start-last)
				}
				last = start
			}
		}
	}
	return longest
}

// startsOn returns the minutes of each hour of a day at which any of the entries starts.
func startsOn(day time.Time, entries []Entry) (byHour [24]set) {
	for _, e := range entries {
		if !e.Schedule.runsOn(day) {
			continue
		}
		for hour := range byHour {
			if e.Schedule.hours.has(hour) {
				byHour[hour] |= e.Schedule.minutes
			}
		}
	}
	return byHour
}
