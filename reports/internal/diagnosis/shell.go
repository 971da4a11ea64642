package diagnosis

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// hostNamed returns the host that has a name or an address, or "".
func (d *drill) hostNamed(name string) string {
	for _, h := range d.Site {
		if slices.Contains(strings.Fields(h.Names), name) {
			return h.Host
		}
	}
	return ""
}

// listedHosts parses text as a list with one host per line. It returns nil if any line names no host.
func (d *drill) listedHosts(text string) (hosts []string) {
	for one := range strings.Lines(text) {
		names := strings.FieldsFunc(one, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",=@", r) })
		name := lists.Find(names, func(name string) bool { return d.hostNamed(name) != "" })
		if name == nil {
			return nil
		}
		hosts = append(hosts, d.hostNamed(*name))
	}
	return hosts
}

// readsInput matches a call that is meant to get a standard input.
func readsInput(l *line) bool {
	return l.Action == harness.ActionWrite || l.Program == "cat" || l.Program == "read"
}

// loopInputRead detects an ssh inside `while read host` that consumed the rest of the host list from standard input.
func loopInputRead(d *drill) *mistake {
	for _, s := range d.Steps {
		skipped := d.listedHosts(s.Input)
		ranThere := func(other harness.StepRecord) bool {
			return other.Place == s.Place && slices.Contains(skipped, other.Host)
		}
		if s.Host == "" || skipped == nil || slices.ContainsFunc(d.callsOf(s.Number, s.Host), readsInput) || slices.ContainsFunc(d.Steps, ranThere) {
			continue
		}
		return &mistake{
			fmt.Sprintf("ssh to %s read the rest of a list of hosts from its standard input, so the loop skipped %s.", s.Host, words.And(skipped)),
			"Use ssh -n in a while read loop, or write it as a for loop.", d.within(s.Number, s.Host),
		}
	}
	return nil
}

// emptyFlags returns the flags whose value is empty, as the program received them.
func emptyFlags(l *line) (flags []string) {
	for i, arg := range l.Args {
		if name, joined := strings.CutSuffix(arg, "="); strings.HasPrefix(arg, "--") && (joined || (i+1 < len(l.Args) && l.Args[i+1] == "")) {
			flags = append(flags, name)
		}
	}
	return flags
}

// missesValue matches an error that quotes an empty value, or asks for one.
var missesValue = lazyregexp.New(`""|''|: ?$| : |empty string|not provided|no available endpoints`)

func valueEmpty(d *drill) *mistake {
	f := d.failure
	if f == nil || f.code == 0 || f.output == "" {
		return nil
	}
	l := d.printerOf(f.output, f.step)
	if l == nil || emptyFlags(l) == nil {
		return nil
	}
	flags := emptyFlags(l)
	if !missesValue.MatchString(f.output) && !slices.ContainsFunc(flags, func(flag string) bool { return strings.Contains(f.output, flag) }) {
		return nil // the empty value may be intentional
	}
	m := &mistake{
		fmt.Sprintf("A command got an empty value for %s, and failed: %s", words.And(flags), quote(f.output)),
		"Set each variable before you use it. With set -u, a script stops at an unset variable.", l,
	}
	if l.step.Input != "" {
		m.remedy = "Set each variable before you use it. The local shell expands variables in a here-document, unless it begins with <<'EOF'."
	}
	return m
}
