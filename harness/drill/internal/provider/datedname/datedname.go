package datedname

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// Day is the resolution of a name that has only a date.
const Day = 24 * time.Hour

// form is a way to write a part of a time.
type form struct {
	layout     string        // for time.Format, or unixSeconds
	separator  string        // replaces each hyphen afterwards, because "_2" and ".0" have a meaning in a layout
	resolution time.Duration // 0 if the form only accompanies a full date, such as a directory per month
}

const unixSeconds = "unix"

// forms are tried in this order. Where a date fits several, the one that sorts by time comes first.
var forms = slices.Concat(
	formsOf(time.Second, unixSeconds),
	formsOf(Day, "2006-01-02 02-01-2006 01-02-2006 2006-Jan-02 02-Jan-2006 Jan-02-2006 02-January-2006 January-02-2006"),
	formsOf(Day, "06-01-02 02-01-06 01-02-06 02-Jan-06"),
	formsOf(time.Second, "15-04-05 15h04m05"),
	formsOf(0, "2006-01"),
	formsOf(time.Minute, "15-04 15h04"),
	formsOf(time.Hour, "15"),
	formsOf(0, "2006/ Monday Mon"),
)

// formsOf returns the layouts with each usual separator in the place of the hyphen.
func formsOf(resolution time.Duration, layouts string) (all []form) {
	for layout := range strings.FieldsSeq(layouts) {
		for _, separator := range []string{"-", "", "_", ".", "/", ":"} {
			all = append(all, form{layout, separator, resolution})
		}
	}
	return all
}

func (f form) format(t time.Time) string {
	if f.layout == unixSeconds {
		return strconv.FormatInt(t.Unix(), 10)
	}
	return strings.ReplaceAll(t.Format(f.layout), "-", f.separator)
}

func (f form) hasDate() bool { return f.resolution == Day || f.layout == unixSeconds }

// field is a part of a path that depends on the time.
type field struct {
	form       form
	begin, end int
}

// Name is a path that may have a time in it.
type Name struct {
	// Zone is the offset from UTC in which the time is written.
	Zone time.Duration

	path   string
	fields []field
}

// Find searches path for a timestamp between from and to. If no zones are given, it tries all time zones and prefers UTC.
func Find(path string, from, to time.Time, zones ...time.Duration) Name {
	if len(zones) == 0 {
		zones = []time.Duration{0}
		for zone := -12 * time.Hour; zone <= 14*time.Hour; zone += time.Hour / 2 {
			zones = append(zones, zone)
		}
	}

	best := Name{path: path}
	for _, zone := range zones {
		for t := from.Truncate(time.Second); !t.After(to); t = t.Add(time.Second) {
			if n := match(path, t, zone); n.IsDated() && n.covered() > best.covered() {
				best = n
			}
		}
		if best.Resolution() == time.Second {
			break
		}
	}
	return best
}

func inZone(t time.Time, zone time.Duration) time.Time {
	return t.In(time.FixedZone("", int(zone.Seconds())))
}

// match returns the parts of a path that agree with one moment.
func match(path string, t time.Time, zone time.Duration) Name {
	t = inZone(t, zone)
	var candidates []form
	for _, f := range forms {
		if strings.Contains(path, f.format(t)) {
			candidates = append(candidates, f)
		}
	}

	n := Name{Zone: zone, path: path}
	for at := range len(path) {
		for _, f := range candidates {
			text := f.format(t)
			next := field{f, at, at + len(text)}
			if strings.HasPrefix(path[at:], text) && n.accepts(next) {
				n.fields = append(n.fields, next)
			}
		}
	}
	return n
}

// accepts reports whether a field can follow those found so far, and is not a part of another number.
func (n Name) accepts(next field) bool {
	var last field
	if len(n.fields) > 0 {
		last = n.fields[len(n.fields)-1]
	}
	isDigit := func(at int) bool { return at < len(n.path) && '0' <= n.path[at] && n.path[at] <= '9' }
	endsNumber := !isDigit(next.end-1) || !isDigit(next.end)

	switch {
	case next.begin < last.end, next.begin > last.end && isDigit(next.begin-1):
		return false
	case next.form.resolution == time.Hour: // almost any two digits are the hour in some zone
		followsDate := last.form.resolution == Day && next.begin <= last.end+1
		return followsDate && endsNumber && n.Zone == 0
	case next.form.resolution == Day, next.form.resolution == time.Second: // a time or a fraction may follow
		return true
	}
	return endsNumber
}

func (n Name) covered() (bytes int) {
	for _, f := range n.fields {
		bytes += f.end - f.begin
	}
	return bytes
}

// IsDated reports whether the path has a whole date.
func (n Name) IsDated() bool {
	return slices.ContainsFunc(n.fields, func(f field) bool { return f.form.hasDate() })
}

// Resolution returns the time after which the path changes, or 0 if it is not dated.
func (n Name) Resolution() (finest time.Duration) {
	for _, f := range n.fields {
		if r := f.form.resolution; r > 0 && (finest == 0 || r < finest) {
			finest = r
		}
	}
	return finest
}

// At returns the path for another time.
func (n Name) At(t time.Time) string {
	path := n.path
	for _, f := range slices.Backward(n.fields) {
		path = path[:f.begin] + f.form.format(inZone(t, n.Zone)) + path[f.end:]
	}
	return path
}

// Stamp returns the timestamp in the path: its last whole date, and the time of day after that. It is "" if the path is not dated.
func (n Name) Stamp() string { return n.stamp().path }

// StampAt returns the Stamp of the path for another time.
func (n Name) StampAt(t time.Time) string { return n.stamp().At(t) }

func (n Name) stamp() Name {
	part := Name{Zone: n.Zone}
	begin := 0
	for _, f := range n.fields {
		if f.form.hasDate() {
			begin = f.begin
			part.fields = nil
		} else if part.fields == nil || f.form.resolution == 0 {
			continue
		}
		part.path = n.path[begin:f.end]
		part.fields = append(part.fields, field{f.form, f.begin - begin, f.end - begin})
	}
	return part
}

// DirsAt returns those directories of the path for a time that depend on the time, the outermost first.
func (n Name) DirsAt(t time.Time) (dirs []string) {
	path := n.At(t)
	for at := range len(path) {
		if path[at] == '/' && n.IsDated() && at > n.fields[0].begin {
			dirs = append(dirs, path[:at+1])
		}
	}
	return dirs
}

// SortsByTime reports whether the path of each day sorts after that of the day before.
func (n Name) SortsByTime() bool {
	first := time.Date(2024, time.June, 1, 0, 0, 0, 0, time.UTC)
	for day := range 366 {
		if n.At(first.AddDate(0, 0, day+1)) < n.At(first.AddDate(0, 0, day)) {
			return false
		}
	}
	return true
}
