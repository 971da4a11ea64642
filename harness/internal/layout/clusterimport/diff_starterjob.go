package clusterimport

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// starterTimer returns the timer of the backup job that `firedrill init` has written, or "" if the cluster does not use that job.
func (c *comparison) starterTimer() string {
	if c.dir.Job == nil || !c.dir.Job.Starter {
		return ""
	}
	return c.dir.Job.Timer
}

// checkStarterJob reports the members that save no archive, because a restore onto empty machines needs one from each.
// An update cannot accept these differences.
func (c *comparison) checkStarterJob() {
	timer := c.starterTimer()
	if timer == "" {
		return
	}
	for _, n := range c.members {
		c.checkStarterFacts(n)
		if n.jobStates[timer] == jobScheduled { // compareJob reports the other states
			c.checkLastRun(n, strings.TrimSuffix(timer, ".timer")+".service")
		}
	}
}

func (c *comparison) checkStarterFacts(n *node) {
	name := path.Join("/", path.Dir(layout.StarterJobScript), "facts.bash")
	facts, isCopied := n.copied.Files[name]
	isKept := isCopied && !slices.Contains(c.update.removed, facts.From)
	isAdded := slices.ContainsFunc(c.update.written, func(f layout.File) bool { return f.From == n.hostname+name })
	if isKept || isAdded {
		return
	}
	c.differ(Finding{Host: n.hostname, Text: "the backup job needs " + n.hostname + name + ", which the directory lacks"},
		"copy another member's "+name+" in the directory, correct its names, URLs and paths, "+
			"and run `install_backup` from runbooks/README.md for this member")
}

// checkLastRun relies on a service staying "failed" until its next start, a reboot or reset-failed: see systemctl(1).
func (c *comparison) checkLastRun(n *node, service string) {
	switch n.serviceStates[service] {
	case "inactive":
	case "failed":
		c.differ(Finding{Host: n.hostname, Text: "the last run of " + service + " failed"},
			"on the node, find the cause with `journalctl -u "+service+"`, fix it, and run `systemctl start "+service+"`")
	default:
		c.unread(Finding{
			Host: n.hostname, Text: "could not determine the last result of " + service,
			Advice: "check `systemctl status " + service + "` on the node; if a backup is running, compare again when it has ended",
		})
	}
}
