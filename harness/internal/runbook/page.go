package runbook

import (
	"cmp"
	"fmt"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/calls"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/page"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Page is the Kind of a Markdown runbook.
type Page struct {
	Parsed page.Page
	Hosts  [][]string // the hosts that run each step; "" is the workstation
}

func (*Page) String() string { return "page" }

func (p *Page) read(r *Runbook, c *layout.Cluster) (err error) {
	o := page.Options{
		Set: r.Options.Set, BareBlocks: r.Options.BareBlocks, FollowText: r.Options.FollowText, On: r.Options.On,
		Variables: slices.Concat(r.Variables(), c.ProfileVariables()), SSHUser: c.SSHUser, Backup: backupFile(r.ProposedBackup, c),
		Sections: slices.DeleteFunc(append([]string{r.Options.Section}, r.Options.MoreSections...), func(s string) bool { return s == "" }),
		Host:     func(name string) string { return c.HostReachedBy(strings.Fields(name)...) },
	}
	for _, m := range c.Members {
		o.Members = append(o.Members, memberOf(m))
	}
	if p.Parsed, err = page.Parse(r.Name, []byte(r.Source), o); err != nil {
		return err
	}
	r.Refusal = p.Parsed.Refusal
	if r.Refusal != nil {
		return nil
	}
	for _, step := range p.Parsed.Steps {
		hosts, err := hostsOf(c, step.Shell.On)
		if err != nil {
			return fmt.Errorf("%s:%d: %w", r.Name, step.Line, err)
		}
		if on := step.Shell.On; c.HostNamed(on) != c.HostReachedBy(on) {
			r.GuessedNames = append(r.GuessedNames, on)
		}
		p.Hosts = append(p.Hosts, hosts)
		r.Hosts = append(r.Hosts, hosts...)
	}
	return nil
}

// backupFile returns the path of the backup with this placeholder, or the placeholder if the path is not known yet. It returns ""
// if backups are in a bucket.
func backupFile(placeholder string, c *layout.Cluster) string {
	switch {
	case harness.InS3(c.BackupLocations()[0]):
		return ""
	case placeholder != Backup, c.Job != nil, c.Obstacles != nil: // c.Job may be nil only because the job is misconfigured
		return placeholder
	}
	return c.Backup
}

func memberOf(m layout.Member) page.Member {
	member := page.Member{Name: m.Hostname, Address: m.Hostname, Paths: []string{m.DataDir}}
	if peer, err := url.Parse(m.PeerURL); err == nil && !strings.Contains(peer.Hostname(), ":") {
		member.Address = cmp.Or(peer.Hostname(), m.Hostname)
	}
	if m.Manifest != "" {
		member.Paths = append(member.Paths, path.Dir(m.Manifest))
	}
	return member
}

func (*Page) code(source string) string { return comments.ReplaceAllString(source, "") }

func (*Page) usesAnsible(source string) bool { return strings.Contains(source, "ansible") }

func (p *Page) calls(start calls.Start, c *layout.Cluster) calls.Found {
	return calls.OfPage(start, c, p.Parsed.Steps)
}

func (p *Page) preview(*Runbook) Preview {
	var places []string
	for _, step := range p.Parsed.Steps {
		if place := machineName(step.Shell.On); !slices.Contains(places, place) {
			places = append(places, place)
		}
	}
	runs := words.Count(len(p.Parsed.Steps), "block")
	if places != nil {
		runs += " on " + words.And(places)
	}
	return Preview{Runs: runs, Page: p.Parsed, Proposes: true}
}
