package clusterimport

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// compareJobs reports the backup jobs that have stopped or started. compareFiles covers their scripts and schedules.
func (h hostComparison) compareJobs() {
	names := sortedKeys(h.base.Jobs)
	for _, job := range h.node.jobs {
		names = append(names, job.name())
	}
	names = slices.Compact(items(append(names, h.testedTimer())...))

	maps.DeleteFunc(h.next.Jobs, func(name string, _ jobState) bool { return !slices.Contains(names, name) })
	for _, name := range names {
		if h.compareJob(name) == leaveOpen {
			h.next.Jobs[name] = cmp.Or(h.base.Jobs[name], jobScheduled)
		}
	}
	if timer := h.testedTimer(); h.node.jobStates[timer] == jobScheduled {
		h.all.checkService(h.node, h.node.timerServices[timer])
	}
}

// checkService reports a job whose last run has failed. Its timer stays active, because it is another unit (systemd.timer(5)).
func (c *comparison) checkService(n *node, service string) {
	if n.serviceStates[service] == "failed" {
		c.differ(Finding{Host: n.hostname, Text: "the last run of " + service + " failed"}, repairAdvice(service))
	}
}

func repairAdvice(service string) string {
	return "on the node, find the cause with `journalctl -u " + service + "`, fix it, and run `systemctl start " + service + "`"
}

// testedTimer returns the timer that drills run as the host's backup job, or "".
func (h hostComparison) testedTimer() string {
	if !h.copied.RunsJob {
		return ""
	}
	return h.all.dir.Job.Timer
}

func (h hostComparison) compareJob(name string) decision {
	c := h.all
	now := cmp.Or(h.node.jobStates[name], jobMissing)
	before := h.base.Jobs[name]
	if before == "" && slices.Contains(h.node.copiedTimers(), name) {
		before = jobScheduled // earlier releases have assumed this
	}
	isTested := h.copied.RunsJob && c.dir.Job.Name() == name
	hasLostCron := before == jobScheduled && now == jobWithoutCron

	f := h.finding("the backup job %s is %s", name, now)
	switch {
	case now == jobUnknown:
		c.unread(h.finding("could not determine the state of %s", name))
		return leaveOpen
	case now == jobMissing && name == h.testedTimer() && c.dir.Job.Starter:
		c.differ(f, installAdvice)
		return leaveOpen
	case now != jobScheduled && name == h.testedTimer(), isTested && hasLostCron:
		// An update must not accept this, because drills would pass with backups that production does not take.
		c.differ(f, "drills assume that the backup job runs: enable and start it on the node, or change `backup-job` in "+settingsFile)
		return leaveOpen
	case before == jobScheduled && now != jobScheduled && !h.node.hasScheduledJob() && c.options.Prefer != sideOfNodes:
		c.differ(f, "schedule the backup job on the node again, or accept that it does not run with `--update --prefer nodes`")
		return leaveOpen
	case before != "" && before != now:
		return c.decide(byNode, f)
	case now != jobScheduled:
		c.note(f)
	}
	return keepDirectory
}

// renewProposals replaces the backup jobs that the text of cluster.yaml proposes. The user's own backup-job stays.
func (c *comparison) renewProposals(text string, proposals []string) string {
	isNew := slices.ContainsFunc(proposals, func(line string) bool { return !strings.Contains(text, line) })
	switch {
	case slices.Equal(proposals, c.base.Proposals):
		return text
	case c.dir.Job != nil && isNew:
		c.note(Finding{Text: "check `backup-job` in " + settingsFile + ", because the nodes suggest " + words.And(proposals)})
		return text
	case c.dir.Job != nil, !isNew && len(c.base.Proposals) == 0:
		return text
	}
	return strings.Replace(text, commentOnJobs(c.base.Proposals), "", 1) + commentOnJobs(proposals)
}
