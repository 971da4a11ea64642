package standstill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/pace"
)

// Member is one observation of a host and its etcd.
type Member struct {
	View      harness.MemberView
	Process   harness.EtcdState
	Err       error // why Process is not known
	Elections int   // how many elections etcd has logged on this host
}

// condition is the state of a member, in words.
type condition string

const (
	serving    condition = "serves"
	refusing   condition = "refuses requests" // as a learner does
	stopped    condition = "is not running"
	restarting condition = "keeps restarting"
	leaderless condition = "has no leader"
	starting   condition = "is starting or catching up"
)

const (
	// brief is how long the cluster must stay unchanged, in election timeouts. An election begins within two.
	brief = 3
	// long replaces brief if members may still find each other. etcd drops a dead peer connection after 5 s, and the
	// agent restarts a crashed etcd after 5 s at most.
	long = 10
	// gapped is used instead if clients are served intermittently.
	gapped = 20
	// silent is how many election timeouts a member may spend starting, after its initial corruption check, before it counts as
	// stuck.
	silent = 30
)

// Cluster accumulates observations of a cluster, to detect when it stops changing.
type Cluster struct {
	Pace  pace.Pace
	Slack time.Duration // added to every wait, because of the size of the database

	members    []member
	since, now time.Duration
}

// member is the history of one member.
type member struct {
	last         Member
	is           condition
	detail       string        // further state; a change also counts as progress
	since        time.Duration // when the condition or the detail last changed
	campaigned   time.Duration // when an election was last seen; 0: never
	crashed      bool          // etcd exited, and has neither responded nor started an election since
	startsBefore int           // etcd's start count when the cluster last changed
}

// Add records an observation of all members, which was completed at the given time.
func (c *Cluster) Add(at time.Duration, look []Member) {
	changed := len(look) != len(c.members)
	members := make([]member, len(look))
	for i, seen := range look {
		was := member{last: seen}
		if j := slices.IndexFunc(c.members, func(m member) bool { return m.last.View.Host == seen.View.Host }); j >= 0 {
			was = c.members[j]
		}
		m := was
		m.last = seen
		if seen.Elections > was.last.Elections {
			m.campaigned = at
		}
		m.crashed = seen.Process.Exits > was.last.Process.Exits || seen.Process.PID == 0 || (was.crashed && timedOut(seen.View.Error) && m.campaigned != at)
		m.is, m.detail = m.classify(m.campaigned > 0 && at-m.campaigned < c.timeOuts(brief))
		if m.is != was.is || m.detail != was.detail {
			m.since = at
			changed = true
		}
		members[i] = m
	}
	c.members = members
	c.now = at
	if changed {
		c.noteChange()
	}
}

// classify returns the member's condition. etcd does not respond to clients until it has had a leader. So only logged elections
// (campaigns) distinguish a member without a quorum from one that is loading its database or receiving a snapshot.
func (m member) classify(campaigns bool) (is condition, detail string) {
	view := m.last.View
	switch {
	case errors.Is(m.last.Err, harness.ErrHostOff):
		return stopped, ""
	case m.last.Err != nil:
		return starting, ""
	case m.last.Process.Paused || (m.last.Process.PID == 0 && !m.last.Process.Manifest):
		return stopped, ""
	case m.last.Process.PID == 0:
		return restarting, ""
	case view.Serves:
		return serving, fmt.Sprint(view.Membership(), view.Leader, view.Term, m.last.Process.Starts)
	case m.crashed:
		return restarting, ""
	case view.Error == "" && view.Leader == 0, view.Error != "" && campaigns:
		return leaderless, ""
	case timedOut(view.Error) || timedOut(view.ServeError):
		return starting, ""
	}
	return refusing, ""
}

// timedOut reports whether an error is a timeout, either of the client or of the member's request to its leader.
func timedOut(err string) bool {
	return strings.Contains(err, context.DeadlineExceeded.Error()) || strings.Contains(err, "timed out")
}

// Restart discards the time that has passed without a change, for example because the machine was too busy.
func (c *Cluster) Restart() {
	c.noteChange()
	for i := range c.members {
		c.members[i].since = c.now
	}
}

func (c *Cluster) noteChange() {
	c.since = c.now
	for i := range c.members {
		c.members[i].startsBefore = c.members[i].last.Process.Starts
	}
}

// Since returns the offset of the last change.
func (c *Cluster) Since() time.Duration { return c.since }

func (c *Cluster) timeOuts(n int) time.Duration {
	return time.Duration(n) * max(c.Pace.ElectionTimeout, harness.ElectionTimeout)
}

func (c *Cluster) lasted(since time.Duration, timeOuts int) bool {
	return c.now-since >= c.timeOuts(timeOuts)+c.Slack
}

func (c *Cluster) count(is condition) (n int) {
	for _, m := range c.members {
		if m.is == is {
			n++
		}
	}
	return n
}

// Reached reports whether the cluster is at a standstill: no member is expected to change any more.
func (c *Cluster) Reached() bool {
	timeout := brief
	for _, m := range c.members {
		switch {
		case m.is == starting, m.is == restarting && m.last.Process.PID != 0:
			return false
		case m.is == restarting && m.last.Process.Starts == m.startsBefore && c.now-c.since < c.Pace.Start:
			return false
		case m.is == restarting && m.last.Process.Starts == m.startsBefore, // etcd has not been restarted since the last change
			m.is == leaderless && len(c.members)-c.count(stopped)-c.count(restarting) > 1:
			timeout = long
		}
	}
	return c.lasted(c.since, timeout)
}

// ServiceIsFinal reports whether availability can no longer improve. served means that a write was acknowledged since the last
// change. writing is the time that clients need to send the writes that the drill waits for.
func (c *Cluster) ServiceIsFinal(served bool, writing time.Duration) bool {
	switch {
	case !c.Reached():
		return false
	case served:
		return c.lasted(c.since+writing, gapped)
	case c.count(serving) > 0:
		return c.lasted(c.since, long)
	}
	return true
}

// Stuck returns the hosts whose members were watched for long enough to know that they do not serve.
func (c *Cluster) Stuck() (hosts []string) {
	for _, m := range c.members {
		since, timeout := m.since, brief
		if m.is == starting || (m.is == restarting && m.last.Process.PID != 0) {
			since = m.since + c.Pace.InitialCheck
			timeout = silent
		}
		if m.is != serving && c.lasted(since, timeout) {
			hosts = append(hosts, m.last.View.Host)
		}
	}
	return hosts
}

// String describes the members, and says for how long they have been so.
func (c *Cluster) String() string {
	var members []string
	for _, m := range c.members {
		members = append(members, fmt.Sprintf("etcd on %s %s", m.last.View.Host, m.is))
	}
	return fmt.Sprintf("nothing has changed for %.0f s (%s)", (c.now - c.since).Seconds(), cmp.Or(strings.Join(members, ", "), "there is no host"))
}
