package reports

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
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

// drillName matches the drill's name of a host as a word of a sentence, and not as a part of a path or a URL.
var drillName = lazyregexp.New(`(^|[ (])m\d+\b[-/=]?`)

// WithHostNames returns a sentence with the user's host names in the place of m1, m2 and so on.
func (r Report) WithHostNames(text string) string {
	return drillName.ReplaceAllStringFunc(text, func(word string) string {
		name := strings.TrimLeft(word, " (")
		for _, h := range r.RealHosts {
			if h.Host == name && len(h.Names) > 0 {
				return strings.TrimSuffix(word, name) + h.Names[0]
			}
		}
		return word
	})
}

// PlanPart is how a drill on real hosts understands the cluster, one host or the runbook. Its facts are shown in order.
type PlanPart struct {
	Kind  string     `json:"kind"` // cluster, host or runbook
	Name  string     `json:"name"` // of a runbook: its directory
	Facts []PlanFact `json:"facts"`
}

// PlanFact is one fact of a plan, such as the files that are copied.
type PlanFact struct {
	Name   string   `json:"name"`
	Values []string `json:"values"`
}
