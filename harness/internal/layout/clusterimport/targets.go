package clusterimport

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// target says how ssh reaches a node.
type target struct {
	destination string
	sshArgs     []string
}

func (o Options) targets() (all []target) {
	for _, host := range o.Hosts {
		all = append(all, target{host, o.SSHArgs})
	}
	return all
}

// isImported reports whether the directory's host names are those of real nodes. An example has invented ones.
func (c *comparison) isImported() bool {
	return len(c.base.Hosts) > 0 || bytes.Contains(c.dir.Settings.Content, []byte(importMark))
}

// targetOf returns the login of the import or, without a baseline, the one in cluster.yaml.
func (c *comparison) targetOf(m layout.Member) (target, error) {
	if !c.isImported() {
		return target{}, hint.Add(errors.New("none of the named hosts has this host name"), "name every node of the directory")
	}
	login := c.base.Hosts[m.Hostname]
	if !login.exists() {
		login.Destination = cmp.Or(m.Login.User, c.dir.SSHUser) + "@" + cmp.Or(m.SSHHost, m.Hostname)
		login.Port = m.Login.Port
		if login.Port == 0 && c.dir.SSHPort != "22" {
			login.Port = layout.ParsePort(c.dir.SSHPort)
		}
	}
	if !destination.MatchString(login.Destination) {
		return target{}, fmt.Errorf("%q is not a valid host", login.Destination)
	}

	t := target{login.Destination, slices.Clone(c.reading.SSHArgs)}
	if login.Port != 0 && sshOption(t.sshArgs, "-p", "Port") == "" {
		t.sshArgs = append(t.sshArgs, fmt.Sprint("-p", login.Port))
	}
	return t, nil
}

// isNamed reports whether the user has typed a destination with one of the host's names.
func (c *comparison) isNamed(m layout.Member) bool {
	return slices.ContainsFunc(c.reading.Hosts, func(typed string) bool { return isDestinationOf(m, typed) })
}

func isDestinationOf(m layout.Member, typed string) bool {
	_, host, _ := splitDestination(typed)
	return host == m.SSHHost || slices.Contains(m.Names(), host)
}

// plannedTargets returns the logins of a dry run.
func (c *comparison) plannedTargets() []target {
	all := c.reading.targets()
	for _, h := range c.dir.Hosts {
		if t, err := c.targetOf(h.Member); err == nil && !c.isNamed(h.Member) {
			all = append(all, t)
		}
	}
	return all
}

// readNodes reads the hosts that the user has named, and then the directory's other hosts. It never logs in to a host that only
// etcd has named. It returns an error only if it is interrupted.
func (c *comparison) readNodes(ctx context.Context) error {
	for _, t := range c.reading.targets() {
		var hostname string
		for _, h := range c.dir.Hosts {
			if isDestinationOf(h.Member, t.destination) {
				hostname = h.Member.Hostname
			}
		}
		if err := c.readNode(ctx, t, hostname); err != nil {
			c.failures[cmp.Or(hostname, t.destination)] = err
		}
	}

	for _, h := range c.dir.Hosts {
		hostname := h.Member.Hostname
		if c.nodeNamed(hostname) != nil || c.failures[hostname] != nil {
			continue
		}
		t, err := c.targetOf(h.Member)
		if err == nil {
			err = c.readNode(ctx, t, hostname)
		}
		if err != nil {
			c.failures[hostname] = err
		}
	}
	slices.SortFunc(c.nodes, func(a, b *node) int { return strings.Compare(a.hostname, b.hostname) })
	return context.Cause(ctx)
}

// readNode reads a node that must have this host name, unless that is "".
func (c *comparison) readNode(ctx context.Context, t target, hostname string) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	o := c.reading
	o.SSHArgs = t.sshArgs
	o.say("reading %s", t.destination)
	n, err := visit(ctx, t.destination, o, c.dir.Hosts)
	if err != nil {
		return err
	}
	if hostname != "" && n.hostname != hostname {
		return hint.Add(fmt.Errorf("%s has the host name %s", t.destination, n.hostname),
			"if that is the right node, rename %s to %s in the directory and in %s", hostname, n.hostname, settingsFile)
	}
	if c.nodeNamed(n.hostname) != nil {
		return hint.Add(fmt.Errorf("two of the named hosts have the host name %s", n.hostname), "specify each node only once")
	}
	c.nodes = append(c.nodes, n)
	return nil
}

func (c *comparison) nodeNamed(hostname string) *node {
	for _, n := range c.nodes {
		if n.hostname == hostname {
			return n
		}
	}
	return nil
}

// reportFailures lists the nodes that were not read. They cancel an update, which would mix old and new copies.
func (c *comparison) reportFailures() {
	for _, name := range sortedKeys(c.failures) {
		problem, advice := hint.Cut(c.failures[name].Error())
		c.unread(Finding{Host: name, Text: problem, Advice: advice})
	}
	if len(c.failures) > 0 && c.options.Update {
		c.options.Update = false
		c.note(Finding{
			Text:   "nothing was updated, because not every node was read",
			Advice: "if a node no longer exists, remove its directory and its entry in " + settingsFile,
		})
	}
}
