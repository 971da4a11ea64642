package page

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

var (
	// etcdEndpoint matches a host with one of etcd's ports.
	etcdEndpoint = lazyregexp.New(`(?:^|[/=,@\s])([\w.-]+):23(?:79|80)\b`)
	literalHost  = lazyregexp.New(`^(?:[\d.]+\.\d+|\d*[A-Za-z][\w.-]*)$`)
)

// proposeHosts proposes --set to map each unknown host in the runbook to a cluster member. It records an error for each login
// to an unknown host.
func (n needs) proposeHosts(logins []Excerpt) {
	unknown := slices.DeleteFunc(n.namedHosts(), func(host Excerpt) bool { return !n.isUnknown(host.Text) })
	for _, login := range logins {
		err := fmt.Errorf("%s:%d: ssh logs in to %s, but the cluster has no such host", n.values.page, login.Line, words.Quote(login.Text))
		n.page.refusals = append(n.page.refusals, err)
		unknown = append(unknown, Excerpt{Line: login.Line, Text: strings.Trim(login.Text, "${}")})
	}
	slices.SortStableFunc(unknown, func(a, b Excerpt) int { return a.Line - b.Line })
	members := n.membersFor(unknown)
	for _, host := range unknown {
		f := n.set(host.Text, cmp.Or(members[host.Text], FillIn))
		if host.Text == "etcd" {
			f = Flag{} // --set etcd=... would also rename etcd's programs and files
		}
		n.page.proposeFlag(host.Line, "the cluster has no host", host.Text,
			"use --set NAME=HOST to replace a host name; the cluster's hosts are "+n.memberNames(), f)
	}
}

// namedHosts returns the hosts in ssh commands and etcd URLs. It includes the hosts in prompts only if there are several,
// because a single one is better handled with --on.
func (n needs) namedHosts() (hosts []Excerpt) {
	if prompts := n.promptHosts(); len(prompts) > 1 {
		hosts = prompts
	}
	for _, c := range n.calls {
		hosts = append(hosts, Excerpt{Line: c.line.number, Text: c.call.Host})
		for _, m := range etcdEndpoint.FindAllStringSubmatch(strings.Join(c.call.Args, " "), -1) {
			hosts = append(hosts, Excerpt{Line: c.line.number, Text: m[1]})
		}
	}
	return hosts
}

// promptHosts returns the first occurrence of each host in a prompt. It ignores lines whose host is set by an annotation or a
// login. It also ignores an unknown host from which the runbook calls ssh, because that is the workstation.
func (n needs) promptHosts() (hosts []Excerpt) {
	seen := map[string]bool{"": true}
	for _, c := range n.calls {
		if host := c.line.prompt.host; c.call.Host != "" && n.options.Host(host) == "" {
			seen[host] = true
		}
	}
	for _, c := range n.calls {
		if host := c.line.prompt.host; !seen[host] && c.line.mark.on == "" && c.shell.Login == 0 {
			seen[host] = true
			hosts = append(hosts, Excerpt{Line: c.line.number, Text: host})
		}
	}
	return hosts
}

func (n needs) isUnknown(host string) bool {
	address, _ := netip.ParseAddr(host) // a name gives the zero address
	return literalHost.MatchString(host) && n.options.Host(host) == "" && host != "localhost" && !address.IsLoopback() && !address.IsUnspecified()
}

// membersFor maps the runbook's host names to the members in sorted order, if there are exactly as many names as members. It
// does the same for IP addresses.
func (n needs) membersFor(hosts []Excerpt) map[string]string {
	var names, addresses []string
	for _, host := range hosts {
		if _, err := netip.ParseAddr(host.Text); err == nil {
			addresses = append(addresses, host.Text)
		} else {
			names = append(names, host.Text)
		}
	}
	paired := map[string]string{}
	pair := func(all []string, of func(Member) string) {
		slices.SortFunc(all, func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }) // node9 before node10
		all = slices.Compact(all)
		if len(all) == len(n.options.Members) {
			for i, m := range n.options.Members {
				paired[all[i]] = of(m)
			}
		}
	}
	pair(names, func(m Member) string { return m.Name })
	pair(addresses, func(m Member) string { return m.Address })
	return paired
}

func (n needs) memberNames() string {
	var names []string
	for _, m := range n.options.Members {
		names = append(names, m.Name)
	}
	return words.And(names)
}

// proposeOn proposes --on if commands that are meant for a cluster host would run on the workstation.
func (n needs) proposeOn() {
	if n.options.On != "" {
		return
	}
	on := Flag{Name: "on", Value: FillIn}
	if len(n.options.Members) == 1 {
		on.Value = n.options.Members[0].Name
	}
	remedy := "pass --on each, or --on with one or more of " + n.memberNames()
	if prompts := n.promptHosts(); len(prompts) == 1 && n.isUnknown(prompts[0].Text) {
		n.page.proposeFlag(prompts[0].Line, "commands run on the workstation, although their prompt shows the host", prompts[0].Text, remedy, on)
	}
	for _, c := range n.calls {
		if c.shell.On == Workstation && c.line.mark.on == "" && n.needsMember(c.call) {
			n.page.proposeFlag(c.line.number, "etcd does not run on the workstation, but is required by", c.call.Text, remedy, on)
		}
	}
}

// warnOfMovedPrompts warns if --on overrides the host shown in a line's prompt, when the user may have meant it only for lines
// whose prompt shows no host.
func (n needs) warnOfMovedPrompts() {
	if !slices.ContainsFunc(n.calls, func(c typedCall) bool { return c.line.prompt.host == "" && n.needsMember(c.call) }) {
		return
	}
	for _, c := range n.calls {
		host := c.line.prompt.host
		followsOn := c.line.mark.on == "" && c.shell.On == n.options.On
		if followsOn && n.options.Host(host) != "" && !n.options.isSame(host, c.shell.On) {
			n.page.propose(c.line.number, "--on also overrides the host for commands whose prompt shows", host,
				"to run them on that host, put <!-- firedrill: on="+host+" --> before their block")
		}
	}
}

// needsMember reports whether a call must run on a member's host, because it acts on local services, Docker or etcd's files.
func (n needs) needsMember(c shellscan.Call) bool {
	if c.Host == "" && c.Function == "" && c.UsesDocker() {
		return true
	}
	if c.Host != "" || c.Container != "" || c.Function != "" {
		return false
	}
	if c.Is(shellscan.Starts, shellscan.Stops, shellscan.Restarts, shellscan.RunsEtcd) {
		return c.Program != "firedrill"
	}
	restores := c.Is(shellscan.RestoresSnapshot) && strings.HasPrefix(c.Program, "etcd") // another name may be a function that calls ssh
	if !restores && !c.Is(shellscan.Moves, shellscan.Removes, shellscan.Copies, shellscan.Edits, shellscan.ChangesOwner) {
		return false
	}
	return slices.ContainsFunc(c.Args, func(arg string) bool {
		file := arg[strings.Index(arg, "=")+1:]
		return slices.ContainsFunc(n.options.Members, func(m Member) bool {
			return slices.ContainsFunc(m.Paths, func(dir string) bool { return strings.HasPrefix(file, dir) })
		})
	})
}
