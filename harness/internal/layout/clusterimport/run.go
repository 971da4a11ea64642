package clusterimport

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Run reads all hosts, writes the cluster directory, and loads it as a drill would. If only loading fails, the directory is
// kept. Run returns a summary for the user, which may be non-empty even if there is an error.
func Run(ctx context.Context, o Options) (string, error) {
	o, err := o.checked()
	if err != nil {
		return "", err
	}
	if err := checkUnused(o.Dir); err != nil {
		return "", err
	}
	if o.DryRun {
		return harness.Printable(plan(o.targets(), "write "+words.Quote(o.Dir))), nil
	}
	nodes, err := visitAll(ctx, o)
	if err != nil {
		return "", err
	}
	members := slices.DeleteFunc(slices.Clone(nodes), func(n *node) bool { return !n.hasEtcd() })
	if len(members) == 0 {
		return "", cmp.Or(nodes[0].refusal, errNoEtcd)
	}
	patronis := adoptPatronis(nodes, members)
	if o.RequireAllMembers {
		if err := requireAll(members); err != nil {
			return "", err
		}
		if err := requireAllPatroniNodes(patronis, nodes); err != nil {
			return "", err
		}
	}
	for _, n := range nodes {
		n.noteRedacted()
	}

	jobs, err := importJobs(nodes, members)
	if err != nil {
		return "", err
	}
	imported, err := baselineOf(nodes, members, o.Add, jobs.proposals).encode()
	if err != nil {
		return "", err
	}
	settings, err := settingsOf(nodes, members, patronis, o.Backup)
	if err != nil {
		return "", err
	}
	settings = append(settings, jobs.settings...)
	if err := write(o.Dir, nodes, settings, imported); err != nil {
		return "", fmt.Errorf("write %s: %w", o.Dir, err)
	}

	next := fmt.Sprintf("firedrill run quorum-lost --cluster %s --runbook FILE --dry-run", words.Quote(o.Dir))
	text := describe(nodes) + listSuspects(nodes)
	cluster, err := load(o.Dir, members)
	if err != nil {
		return harness.Printable(text), hint.Add(fmt.Errorf("%s was written, but a drill cannot use it yet: %w", o.Dir, err),
			"fix the files, then check them with: %s", next)
	}
	text += fmt.Sprintf("\nwrote %s, with %s. Review the files for secrets before you share them.\n", words.Quote(o.Dir),
		words.Count(len(cluster.Members), "member"))
	text += missingMembersWarning(members) + describePatronis(patronis, nodes)
	if o.Backup == "" && cluster.Job == nil {
		text += fmt.Sprintf("A drill puts the backup at %s; set `backup` in %s to use another path.\n", cluster.Backup, settingsFile)
	}
	return harness.Printable(text + jobs.summary), nil
}

// load loads the directory, and checks that a drill finds each etcd that the import has found.
func load(dir string, members []*node) (*layout.Cluster, error) {
	cluster, err := layout.Load(dir, 0, nil)
	if err != nil {
		return nil, err
	}
	for _, n := range members {
		if !slices.ContainsFunc(cluster.Members, func(m layout.Member) bool { return m.Hostname == n.hostname }) {
			return nil, fmt.Errorf("%s runs etcd, but its directory lacks %s", n.hostname, members[0].etcd)
		}
	}
	return cluster, nil
}

// visitAll reads the hosts one at a time, because ssh may prompt the user.
func visitAll(ctx context.Context, o Options) (nodes []*node, err error) {
	for _, host := range o.Hosts {
		o.say("reading %s", host)
		n, err := visit(ctx, host, o, nil)
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", host, err)
		}
		if at := slices.IndexFunc(nodes, func(other *node) bool { return other.hostname == n.hostname }); at >= 0 {
			return nil, hint.Add(fmt.Errorf("%s and %s both have the host name %s", o.Hosts[at], host, n.hostname), "specify each node only once")
		}
		nodes = append(nodes, n)
	}
	return nodes, nil
}

// describe lists the nodes with their files, and then each note once, with its nodes.
func describe(nodes []*node) string {
	var text strings.Builder
	noted := map[string][]string{}
	for _, n := range nodes {
		var programs []string
		if n.hasEtcd() {
			programs = append(programs, fmt.Sprintf("%s started by %s", strings.TrimSpace("etcd "+n.version), n.etcd))
		}
		for _, p := range n.patronis {
			programs = append(programs, "Patroni of "+p.Prefix+" started by "+p.Unit)
		}
		fmt.Fprintf(&text, "%s: %s\n", n.hostname, cmp.Or(strings.Join(programs, ", and "), "no etcd"))
		for _, f := range n.survey.Files() {
			fmt.Fprintf(&text, "  %s\n", f.Path)
		}
		for _, note := range n.notes {
			noted[note] = append(noted[note], n.hostname)
		}
	}
	if len(noted) > 0 {
		text.WriteString("\nnotes:\n")
	}
	for _, note := range sortedKeys(noted) {
		fmt.Fprintf(&text, "  %s: %s\n", strings.Join(noted[note], ", "), note)
	}
	return text.String()
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
