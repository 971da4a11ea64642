package team

import (
	"fmt"
	"strings"
)

// guide holds the instructions that tell a player how to reach the cluster.
type guide struct {
	hosts, endpoints []string
	login            string   // a command that reaches the first host
	etcdctl          []string // the lines of a command that reaches etcd
	backups          []string // lines that describe the backups' location
	runbooks         []string // their paths
	outagePages      []string // their paths
}

// greeting returns a shell's welcome text. It must be built before the fault, which it could otherwise reveal.
func (g guide) greeting() string {
	var text strings.Builder
	row := func(name string, lines ...string) {
		for _, line := range lines {
			fmt.Fprintf(&text, "  %-10s %s\n", name, line)
			name = ""
		}
	}
	row("read first", g.outagePages...)
	row("hosts", strings.Join(g.hosts, " "))
	row("endpoints", strings.Join(g.endpoints, ","))
	row("backups", g.backups...)
	row("runbooks", g.runbooks...)
	row("try", append([]string{g.login}, g.etcdctl...)...)
	row("report",
		"firedrill gameday --notice     you have noticed a problem",
		"firedrill gameday --check      which goals are met so far?",
		"firedrill gameday --done       the cluster is recovered",
		"firedrill gameday --leave-it   the cluster should be left unchanged")
	return text.String()
}

func (g *GameDay) greeting() string {
	guide := g.seat.guide()
	if g.site.Backups.Job.Every == 0 {
		guide.backups = []string{"none are taken"}
	}
	return guide.greeting()
}

func (d atDesk) guide() guide {
	hosts := d.site.Cluster.Initial
	g := guide{
		hosts:   hosts,
		login:   "firedrill host exec " + hosts[0] + " -- ls /",
		etcdctl: []string{"etcdctl endpoint status"},
		backups: []string{"`firedrill backups` lists them"},
	}
	for _, host := range hosts {
		g.endpoints = append(g.endpoints, d.site.Cluster.Given.TLS.Scheme()+"://"+d.site.Hosts.Reached(host))
	}
	return g
}
