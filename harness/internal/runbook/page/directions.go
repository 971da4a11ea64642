package page

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// direction is a comment or a sentence that says on which hosts some lines of a block should run, such as "On m1:".
type direction struct {
	words Excerpt
	place string // the hosts, as in Shell.On; "" if the text names no host of the cluster
	first int    // the comment's line in the block, counted from 1; 0: it is a sentence before the block
	lines []line
}

// The parts of the patterns below.
const (
	hostName = `\w(?:[\w.-]*\w)?`
	hostList = `(` + hostName + `(?:(?:,? and |, ?|/| & |、)` + hostName + `)*)`
	machine  = `(?:node|host|server|machine|master|member|control[ -]?plane)s?\b`
)

var (
	// namedPlaces match "on m1 and m2", "on a healthy node (m1)", "ssh to m1", "# m1:", and the Chinese for "on m1".
	namedPlaces = []*lazyregexp.Regexp{
		lazyregexp.New(`(?i)\b(?:on|(?:ssh|log ?in|log|connect) (?:in)?to) (?:the )?(?:` + machine + ` )?` + hostList),
		lazyregexp.New(`(?i)\b(?:on|from)(?: [\w-]+){1,5}(?: \(|,? \(?e\.g\.,? )` + hostList),
		lazyregexp.New(`^[-#= ]*` + hostList + `[-#=: ]*$`),
		lazyregexp.New(hostList + ` ?\p{Han}{0,2}(?:上|执行|操作)`),
	}
	// everyPlace matches "on all three etcd nodes", but not "on all other nodes".
	everyPlace = lazyregexp.New(`(?i)\bon (?:each|every|all)(?: of| the| your| three| five| \d| etcd| cluster)* ` + machine)
	// somePlace matches "on the broken node".
	somePlace = lazyregexp.New(`(?i)\b(?:on [\w-]+|from (?:an?|any|one))(?: [\w-]+){0,3} ` + machine)
	ownPlace  = lazyregexp.New(`(?i)\b(?:on|from) (?:your|the)(?: local| admin)? (?:workstation|laptop|bastion|jump ?host)\b`)
	emphasis  = strings.NewReplacer("`", "", "*", "", "<", "", ">", "", "\n", " ")
	listed    = lazyregexp.New(hostName)
	// exclusion matches words that exclude hosts rather than select them, as in "on all nodes except m1" and "never on m1".
	exclusion = lazyregexp.New(`(?i)\b(?:except|other than|apart from|` + machine + `,? but)\b|(?:\bnot|\bnever|n't)(?: [\w-]+){0,3} on\b|除了|不要`)
)

// directionIn looks for a direction in a comment or a paragraph. If there are several, the last one wins. host returns the host
// that a word names, or "".
func directionIn(e Excerpt, host func(string) string) (d direction, ok bool) {
	text := strings.TrimSpace(emphasis.Replace(e.Text))
	last := -1
	found := func(at []int, place string) {
		if at[0] >= last {
			last = at[0]
			d = direction{words: Excerpt{Line: e.Line, Text: text[at[0]:at[1]]}, place: place}
		}
	}
	for _, kind := range []struct {
		pattern *lazyregexp.Regexp
		place   string
	}{{somePlace, ""}, {everyPlace, Each}, {ownPlace, Workstation}} {
		for _, at := range kind.pattern.FindAllStringIndex(text, -1) {
			found(at, kind.place)
		}
	}
	for _, pattern := range namedPlaces {
		for _, at := range pattern.FindAllStringSubmatchIndex(text, -1) {
			if place := hostsIn(text[at[2]:at[3]], host); place != "" {
				found(at, place)
			}
		}
	}
	if exclusion.MatchString(text) {
		d.place = ""
	}
	return d, last >= 0
}

func hostsIn(list string, host func(string) string) string {
	var hosts []string
	for _, word := range listed.FindAllString(list, -1) {
		if name := host(word); name != "" {
			hosts = append(hosts, name)
		}
	}
	return strings.Join(hosts, ",")
}

// leadingDirection returns the nearest direction in the text before a block. A vague direction such as "on a healthy node" gets
// its host from an earlier use of the same words, such as "on a healthy node (m1)".
func leadingDirection(b block, host func(string) string) (nearest direction) {
	for _, text := range b.leadIn {
		d, ok := directionIn(text, host)
		if nearest.words.Line == 0 {
			nearest = d
		} else if _, role, _ := strings.Cut(nearest.words.Text, " "); ok && strings.Contains(d.words.Text, " "+role) {
			nearest.place = d.place
		}
		if nearest.place != "" {
			break
		}
	}
	return nearest
}

// directionsOf returns the directions for the lines of a block. The text before the block applies up to the first comment with
// a direction, and each such comment applies up to the next.
func directionsOf(b block, lines []line, host func(string) string) []direction {
	all := []direction{leadingDirection(b, host)}
	from := 0
	for i, l := range lines {
		if l.comment == "" {
			continue
		}
		if d, ok := directionIn(Excerpt{Line: l.number, Text: l.comment}, host); ok && !continues(textOf(lines[from:i])) {
			d.first = i + 1
			d.words.Text = l.comment
			all[len(all)-1].lines = lines[from:i]
			all = append(all, d)
			from = i
		}
	}
	all[len(all)-1].lines = lines[from:]
	hasPlace := func(l line) bool { return l.mark.on != "" || host(l.prompt.host) != "" }
	return slices.DeleteFunc(all, func(d direction) bool {
		if d.place == "" || !slices.ContainsFunc(d.lines, line.isCommand) {
			return true
		}
		linesChooseHosts := slices.ContainsFunc(d.lines, hasPlace) || slices.ContainsFunc(callsIn(textOf(d.lines)), reachesOtherHosts)
		return linesChooseHosts
	})
}

// reachesOtherHosts reports whether a call connects to other hosts by itself, as ssh and Ansible do.
func reachesOtherHosts(c shellscan.Call) bool {
	return c.Host != "" || c.Program == "pdsh" || strings.HasPrefix(c.Program, "ansible")
}

// follow assigns the direction's lines to its hosts, as an on= annotation would.
func (d direction) follow() {
	for i := range d.lines {
		d.lines[i].mark.on = d.place
	}
}
