package sections

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Room has the size limits for the observations in a header.
type Room struct {
	Letters     int // characters of a subject with its quote, and of a result
	DiffLetters int // characters per diff line
	DiffLines   int
	Down        int // groups of hosts, at least 1
	Changes     int // at least 1
}

// Shortened returns r with its observations shortened to the limits in room.
func (r Result) Shortened(room Room) Result {
	if r.Cause != nil {
		r.Cause = &Cause{Line: r.Cause.Line.Shortened(room), Remedy: r.Cause.Remedy}
	}
	all := r.Observations
	r.Observations = nil
	for len(all) > 0 {
		name := all[0].Name
		named := all
		if next := slices.IndexFunc(all, func(o Observation) bool { return o.Name != name }); next >= 0 {
			named = all[:next]
		}
		all = all[len(named):]
		limit, more := room.Changes, "more changes on other hosts"
		if name == nameDown {
			limit = room.Down
			more = "more are down"
		}
		shown := lists.Map(named[:min(len(named), limit)], func(o Observation) Observation { return o.Shortened(room) })
		if last := &shown[len(shown)-1]; len(shown) < len(named) && last.More == "" {
			last.More = "… " + more
		} else if len(shown) < len(named) {
			last.More += "; " + more
		}
		r.Observations = append(r.Observations, shown...)
	}
	return r
}

// Shortened returns o shortened to the limits in room.
func (o Observation) Shortened(room Room) Observation {
	o.Subject = words.Clip(o.Subject, room.Letters)
	o.Quote = words.ClipMiddle(o.Quote, max(room.Letters-len([]rune(o.Subject)), room.Letters/2))
	o.Result = words.ClipMiddle(o.Result, room.Letters)
	removed := lists.Filter(o.Diff, func(line string) bool { return strings.HasPrefix(line, "-") })
	added := o.Diff[len(removed):]
	keepRemoved := min(len(removed), max(room.DiffLines/2, room.DiffLines-len(added)))
	keepAdded := min(len(added), room.DiffLines-keepRemoved)
	if more := len(o.Diff) - keepRemoved - keepAdded; more > 0 && room.DiffLines > 0 {
		o.More = "… " + words.Count(more, "more line")
	}
	o.Diff = slices.Concat(
		lists.Map(removed[:keepRemoved], func(line string) string { return clipToDifference(line, added, room.DiffLetters) }),
		lists.Map(added[:keepAdded], func(line string) string { return clipToDifference(line, removed, room.DiffLetters) }))
	return o
}

// clipToDifference shortens a line of a diff, and keeps the place at which it differs from the most similar of the others.
func clipToDifference(line string, others []string, limit int) string {
	letters := []rune(line)
	differs := 0
	for _, other := range others {
		same := 1 // skip the leading + or -
		theirs := []rune(other)
		for same < min(len(letters), len(theirs)) && letters[same] == theirs[same] {
			same++
		}
		differs = max(differs, same)
	}
	kept := limit / 3
	from := differs - limit/4
	if len(letters) > limit && from > kept+1 {
		line = string(letters[:kept]) + "…" + string(letters[from:])
	}
	return words.Clip(line, limit)
}
