package preview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/page"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// Of describes how firedrill interprets a cluster and a runbook, as lists of named values. rb may be nil.
func Of(c *layout.Cluster, rb *runbook.Runbook) []reports.PlanPart {
	shown := &preview{}
	shown.begin("cluster", c.Name)
	shown.add("ssh user", c.SSHUser)
	if c.Job == nil {
		shown.add("newest backup", c.Backup)
	} else {
		shown.add("backups in", c.Job.Files...)
	}
	if c.S3 != nil {
		shown.add("buckets", c.S3.Buckets...)
		shown.add("S3 server", c.S3.ServerNames()...)
	}
	for _, app := range c.Applications {
		shown.add("application", describeApplication(app))
	}
	shown.add("Dockerfile in", c.BuildDir)
	shown.leftOut(c.LeftOut)
	shown.add("note", c.Notes...)
	for _, m := range c.Hosts() {
		shown.host(m)
		if lost := c.Predecessor(m.Host); lost != m.Host {
			shown.add("replaces", lost)
		}
	}
	if rb != nil {
		shown.runbook(rb)
	}
	return shown.parts
}

// preview builds the result of Of.
type preview struct{ parts []reports.PlanPart }

func (p *preview) begin(kind, name string) {
	p.parts = append(p.parts, reports.PlanPart{Kind: kind, Name: name})
}

// add adds values to the last fact if it has this name, or else to a new one. It leaves out empty values.
func (p *preview) add(name string, values ...string) {
	facts := &p.parts[len(p.parts)-1].Facts
	for _, value := range values {
		switch last := len(*facts) - 1; {
		case value == "":
		case last < 0 || (*facts)[last].Name != name:
			*facts = append(*facts, reports.PlanFact{Name: name, Values: []string{value}})
		default:
			(*facts)[last].Values = append((*facts)[last].Values, value)
		}
	}
}

func (p *preview) leftOut(files []userdir.Omitted) {
	for _, f := range files {
		p.add("left out", f.Name+": "+f.Reason)
	}
}

func (p *preview) host(m layout.Member) {
	p.begin("host", m.Host)
	if m.Hostname != "" {
		p.parts[len(p.parts)-1].Facts = []reports.PlanFact{{Name: "host name", Values: []string{m.Hostname}, IsHostName: true}}
	}
	p.add("aliases", m.Aliases...)
	if m.Address.IsValid() {
		p.add("address", m.Address.String())
	}
	for _, address := range m.IPv6 {
		p.add("address", address.String())
	}
	if m.Name != "" {
		p.add("member", m.Name)
		p.add("started by", m.Unit, m.Manifest)
		p.container(m)
	}
	for _, s := range m.Services {
		p.add("also runs", s.Unit)
	}
	if m.Job != nil {
		p.add("backup job", m.Job.Service)
		for _, e := range m.Job.Entries {
			p.add("backup job", "as "+e.User+": "+password.Mask(e.Command))
		}
	}
	p.system(m)
	p.add("user", m.User)
	p.add("settings from", m.Sources...)
	p.add("data", m.DataDir)
	for _, mount := range m.MountPoints {
		p.add("mount point", describeMountPoint(mount)+", from "+mount.Source)
	}
	p.add("peer URL", m.PeerURL)
	p.add("client URL", m.ClientURL)
	var issued []string
	for _, t := range append([]harness.TLSFiles{m.TLS}, m.Clients...) {
		issued = append(issued, t.CA, t.Cert, t.Key, t.PeerCert, t.PeerKey, t.ClientCert, t.ClientKey)
	}
	slices.Sort(issued)
	p.add("issued", slices.Compact(issued)...)
	p.add("not enforced", m.Unenforced...)
	for _, line := range m.Sandboxing {
		p.add("sandbox", line+" (only with a user namespace)")
	}
	for _, f := range m.Files {
		p.add("copied", cmp.Or(f.From, f.Path))
	}
}

// system adds a node's system settings from cluster.yaml.
func (p *preview) system(m layout.Member) {
	s := m.System
	if s.Tools != nil {
		p.add("etcd's tools", cmp.Or(strings.Join(s.Tools, " "), "none"))
	}
	p.add("users", strings.Join(s.Users, " "))
	p.add("login PATH", s.Path)
	p.add("sudo PATH", s.SudoPath)
	p.add("cron", s.Cron, s.CronPath)
	p.add("sh", s.Sh)
}

func (p *preview) runbook(r *runbook.Runbook) {
	p.begin("runbook", r.Files.Dir)
	p.add("kind", r.Kind.String())
	p.add("runs on", cmp.Or(r.Options.On, page.Workstation))
	p.add("variables", r.Variables()...)
	p.add("size of the copy", words.Bytes(r.Files.Bytes), r.Files.Note)
	for _, f := range r.Files.Files {
		if !f.Mode.IsDir() {
			p.add("copied", f.Name)
		}
	}
	p.leftOut(r.Files.Omitted)
	parsed := r.Preview().Page
	for _, step := range parsed.Steps {
		p.step(step)
	}
	for _, block := range parsed.Omitted {
		p.add("not run", fmt.Sprintf("line %d, %s: %s", block.Line, block.Reason, password.Mask(block.Text)))
	}
}

func (p *preview) step(step page.Step) {
	name := fmt.Sprint("line ", step.Line)
	where := "on " + step.Shell.On
	if step.Shell.User != "" {
		where += " as " + step.Shell.User
	}
	p.add(name, where+":")
	for line := range strings.Lines(password.Mask(step.Text)) {
		p.add(name, strings.TrimSpace("| "+strings.ReplaceAll(line, "\t", "    ")))
	}
	for _, part := range step.Parts {
		if part.Pause > 0 {
			p.add(name, fmt.Sprintf("line %d follows a pause of %s", part.Command().Line, part.Pause))
		}
		if part.Rule != page.MustPass {
			p.add(name, fmt.Sprintf("line %d %s", part.Command().Line, part.Rule))
		}
	}
	if slices.ContainsFunc(step.Parts, func(part page.Part) bool { return part.AsSSHUser }) {
		p.add(name, "the ssh user runs the lines with sudo")
	}
}
