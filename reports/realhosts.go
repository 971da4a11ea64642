package reports

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// RealHost says which of the user's nodes a host of the drill stands for.
type RealHost struct {
	Host   string   `json:"host"`   // the drill's name for it, such as m1
	Names  []string `json:"names"`  // its hostname, its other names and its address
	Member string   `json:"member"` // the name of its member
}

func realHostsOf(ev *harness.Evidence) (hosts []RealHost) {
	for _, h := range ev.Site {
		if h.Names != "" {
			hosts = append(hosts, RealHost{Host: h.Host, Names: strings.Fields(h.Names), Member: h.Member})
		}
	}
	return hosts
}

// drillName matches the drill's name of a host as a word of a sentence. Its last group matches if the name is a part of a path,
// a file name or an address.
var drillName = lazyregexp.New(`(?:^|[ (\n])(m\d+)\b([-/=]|\.\w|:\d)?`)

// WithHostNames returns a sentence with the user's host names in the place of m1, m2 and so on. It does not change the parts
// of the sentence that quote the user's commands or their output.
func (r Report) WithHostNames(text string) string {
	var named strings.Builder
	copied := 0
	for _, match := range drillName.FindAllStringSubmatchIndex(text, -1) {
		from, to := match[2], match[3]
		hostname := r.hostname(text[from:to])
		isWord := to == match[1]
		if isWord && hostname != text[from:to] && !r.quotesUser(text, from, to) {
			named.WriteString(text[copied:from] + hostname)
			copied = to
		}
	}
	return named.String() + text[copied:]
}

func (r Report) hostname(host string) string {
	for _, h := range r.RealHosts {
		if h.Host == host && len(h.Names) > 0 {
			return h.Names[0]
		}
	}
	return host
}

// quoteContext is how many bytes on each side of a name must match the user's text. A sentence may quote only a part of a long
// command.
const quoteContext = 12

// quotesUser reports whether text[from:to] has the same surroundings as in one of the user's commands, or in its output.
func (r Report) quotesUser(text string, from, to int) bool {
	name := text[from:to]
	if name == text {
		return false
	}
	for line := range strings.SplitSeq(r.userText(), "\n") {
		line = strings.TrimSpace(line)
		if line == name || !strings.Contains(line, name) {
			continue
		}
		for at := range line {
			after, found := strings.CutPrefix(line[at:], name)
			before := line[max(at-quoteContext, 0):at]
			if found && strings.HasSuffix(text[:from], before) && continuesWith(text[to:], after) {
				return true
			}
		}
	}
	return false
}

// continuesWith reports whether a text begins with the beginning of a quotation, which an ellipsis may cut short.
func continuesWith(text, quotation string) bool {
	kept, _, isCut := strings.Cut(text, "…")
	if isCut && strings.HasPrefix(quotation, kept) {
		return true
	}
	return strings.HasPrefix(text, quotation[:min(len(quotation), quoteContext)])
}

// userText returns the commands of the runbook or the team, and the output that a report may quote.
func (r Report) userText() string {
	var lines []string
	for _, s := range r.Steps {
		if s.By != "" {
			lines = append(lines, s.Name, s.Command)
		}
	}
	if s := r.StoppedAt; s != nil {
		lines = append(lines, s.Command, s.Output)
	}
	for _, c := range r.FailedChanges {
		lines = append(lines, c.Command, c.Output)
	}

	return strings.Join(append(lines, r.Procedure.LastOutput), "\n")
}

// PlanPart describes how a drill in system containers interprets the cluster, one host or the runbook. Facts are in display
// order.
type PlanPart struct {
	Kind  string     `json:"kind"` // cluster, host or runbook
	Name  string     `json:"name"` // of a runbook: its directory
	Facts []PlanFact `json:"facts"`
}

// PlanFact is one fact of a plan, such as the files that are copied.
type PlanFact struct {
	Name   string   `json:"name"`
	Values []string `json:"values"`
	// IsHostName marks the fact whose only value is the user's name of a host.
	IsHostName bool `json:"-"`
}
