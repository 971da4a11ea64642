package clusterimport

import (
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	installAdvice  = "install the backup job with runbooks/" + layout.StarterJobInstaller
	addFactsAdvice = "run `firedrill runbook update`, and then " + installAdvice
)

const maxClockSkew = 5 * time.Minute

// starterTimer returns the timer of the backup job that `firedrill init` has written, or "" if the cluster does not use that job.
func (c *comparison) starterTimer() string {
	if c.dir.Job == nil || !c.dir.Job.Starter {
		return ""
	}
	return c.dir.Job.Timer
}

// isStarterFile reports whether a path belongs to the cluster's starter job. Such a file goes from the directory to the nodes, so an
// update does not copy it back. Facts that only the node has are copied, because they may include the user's settings.
func (c *comparison) isStarterFile(n *node, name string) bool {
	if name == starterFacts && !n.hasCopiedFacts() {
		return false
	}
	return c.starterTimer() != "" && slices.Contains(starterFiles, name)
}

func (n *node) hasCopiedFacts() bool {
	_, isCopied := n.copied.Files[starterFacts]
	return isCopied
}

// checkStarterJob reports the members that save no archive, because a restore onto empty machines needs one from each.
// An update cannot accept these differences.
func (c *comparison) checkStarterJob() {
	timer := c.starterTimer()
	if timer == "" {
		return
	}
	findings := func() int { return len(c.report.Differences) + len(c.report.Unread) }
	before := findings()
	runs := func(n *node) bool { return n.jobStates[timer] == jobScheduled }
	var planned jobSettings
	if slices.ContainsFunc(c.members, runs) {
		planned = c.plannedSettings()
	}

	for _, n := range c.members {
		switch {
		case !n.hasCopiedFacts() && n.survey.Has(starterFacts):
			c.unread(Finding{
				Host: n.hostname, Text: "the backup job was not compared, because its facts are new",
				Advice: "after `--update`, run `firedrill runbook update`, and compare again",
			})
		case !n.hasCopiedFacts():
			c.differ(Finding{Host: n.hostname, Text: "the backup job needs " + n.hostname + starterFacts + ", which the directory lacks"}, addFactsAdvice)
		case runs(n): // compareJob reports the other states
			c.checkInstalledFiles(n)
			c.checkInstalledSettings(n, planned)
			c.checkLastRun(n, n.timerServices[timer])
		}
	}

	isBroken := func(n *node) bool { return !runs(n) || n.serviceStates[n.timerServices[timer]] == "failed" }
	hasReadAll := len(c.failures) == 0 && len(c.members) > 0
	c.report.StarterJobWorks = hasReadAll && findings() == before && !slices.ContainsFunc(c.members, isBroken)
}

// checkInstalledFiles also reports the user's own edits, because drills would pass with a job that the node does not run.
func (c *comparison) checkInstalledFiles(n *node) {
	installed := n.filesByPath()
	for _, name := range starterFiles {
		ours := n.copied.Files[name]
		switch refusal := n.files[name].refusal; {
		case refusal != "":
			c.unread(Finding{Host: n.hostname, Text: name + " was not compared, because " + refusal})
		case !alignLines(ours.Content, installed[name].Content).isSame(name, false):
			c.differ(Finding{Host: n.hostname, Text: "the installed " + name + " differs from the directory's"},
				"copy any change that you made on the node into the directory, and "+installAdvice)
		}
	}
}

// checkLastRun requires the job's own record of a success, because systemd forgets a failure at a reboot.
func (c *comparison) checkLastRun(n *node, service string) {
	advice := repairAdvice(service)
	age := time.Since(n.lastBackup)
	limit := c.maxBackupAge(n)
	switch state := n.serviceStates[service]; {
	case state == "failed": // checkService reports it
	case state != "inactive":
		c.unread(Finding{
			Host: n.hostname, Text: "could not determine the last result of " + service,
			Advice: "check `systemctl status " + service + "` on the node; if a backup is running, compare again when it has ended",
		})
	case n.lastBackup.IsZero():
		c.differ(Finding{Host: n.hostname, Text: service + " has never run, or its last run failed"}, advice)
	case age < -maxClockSkew:
		c.unread(Finding{
			Host: n.hostname, Text: "the time of the last backup is in the future",
			Advice: "check the clocks here and on the node, and run `systemctl start " + service + "` there",
		})
	case limit > 0 && age > limit:
		text := fmt.Sprintf("the last backup is %s old, but the RPO is %s", words.Roughly(age), words.Roughly(c.options.RPO))
		c.differ(Finding{Host: n.hostname, Text: text}, advice)
	}
}

// maxBackupAge returns the RPO for the member with the newest backup. The others wait for their turn, but not beyond a day.
func (c *comparison) maxBackupAge(n *node) time.Duration {
	rpo := c.options.RPO
	if !slices.ContainsFunc(c.members, func(other *node) bool { return other.lastBackup.After(n.lastBackup) }) {
		return rpo
	}
	return max(rpo, min(rpo*time.Duration(len(c.members)), 25*time.Hour))
}
