package clusterimport

import (
	"cmp"
	"slices"
	"strings"
)

// jobState says whether a node would start a backup job. It completes the sentence "the job is".
type jobState string

const (
	jobScheduled   jobState = "scheduled"
	jobDisabled    jobState = "disabled"
	jobStopped     jobState = "stopped"
	jobWithoutCron jobState = "without a running cron"
	jobMissing     jobState = "missing"
	jobUnknown     jobState = "unknown"
)

func (j backupJob) name() string { return j.Cron + j.Timer }

// readJobStates finds the state of each backup job, and of each timer in an existing directory.
func (n *node) readJobStates() {
	n.jobStates = map[string]jobState{}
	n.timerServices = map[string]string{}
	timers := n.copiedTimers()
	for _, job := range n.jobs {
		switch {
		case job.Timer != "":
			timers = append(timers, job.Timer)
		case n.system.Cron == "":
			n.jobStates[job.Cron] = jobWithoutCron
		default:
			n.jobStates[job.Cron] = jobScheduled
		}
	}

	slices.Sort(timers)
	for _, timer := range slices.Compact(timers) {
		properties := parseProperties(n.shell.ask(showUnitState, timer))
		n.timerServices[timer] = cmp.Or(properties["Triggers"], strings.TrimSuffix(timer, ".timer")+".service")
		state := timerState(properties)
		n.jobStates[timer] = state
		if state == jobDisabled || state == jobStopped {
			n.note("the backup job %s is %s", timer, state)
		}
	}
}

func (n *node) hasScheduledJob() bool {
	return slices.ContainsFunc(n.jobs, func(job backupJob) bool { return n.jobStates[job.name()] == jobScheduled })
}

func (n *node) hasUnknownJob() bool {
	for _, state := range n.jobStates {
		if state == jobUnknown {
			return true
		}
	}
	return false
}

// timerState counts a running timer as disabled if it would not return after a reboot: see is-enabled in systemctl(1).
func timerState(properties map[string]string) jobState {
	switch {
	case properties["ActiveState"] == "":
		return jobUnknown
	case slices.Contains(disabledStates, properties["UnitFileState"]):
		return jobDisabled
	case properties["ActiveState"] == "active":
		return jobScheduled
	case properties["UnitFileState"] == "":
		return jobMissing
	}
	return jobStopped
}
