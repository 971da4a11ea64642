package team

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	// longestSilence is how long after a fault the alarm is raised even without a symptom, because the team's clock is already
	// running.
	longestSilence = 15 * time.Second
	noSymptom      = "an incident was reported, although the monitoring shows no problem now"

	// slowWrites is the median latency that raises an alert.
	slowWrites = 250 * time.Millisecond
)

// monitor raises the alerts of a cluster that still accepts writes. Like real monitoring, it names symptoms and never the fault.
// watchService covers an outage.
type monitor struct {
	pending string // the symptom of the last poll
	since   time.Duration
}

// confirm returns a symptom once it has lasted long enough, and otherwise "".
func (m *monitor) confirm(symptom string, now time.Duration) string {
	if symptom != m.pending {
		m.pending = symptom
		m.since = now
	}
	if now-m.since < alarmDelay {
		return ""
	}
	return symptom
}

// watchSymptoms rings the alarm if a poll of the members after the fault shows a lasting symptom.
func (g *GameDay) watchSymptoms(ctx context.Context, targets []observe.Target, views []harness.MemberView) {
	tookEffect, struck := g.recorder.At(harness.TookEffect)
	wall := g.state.wall()
	if !struck || !lacksSymptom(wall.Symptom) {
		return
	}

	if g.recorder.Evidence().Deletion != nil { // its alarm rings when the recovery begins
		return
	}

	symptom := ""
	if g.state.isServing() {
		symptom = memberSymptom(g.site.Cluster.Initial, views)
		if symptom == "" {
			symptom = cmp.Or(dataSymptom(observe.Hashes(ctx, targets, views[0].Revision)), latencySymptom(wall.Traffic))
		}
	}
	now := g.state.clock()
	alert := cmp.Or(alarmSymptom(views), g.monitor.confirm(symptom, now)) // etcd's alarms last, so they need no confirmation
	if alert == "" && now-tookEffect > longestSilence {
		alert = cmp.Or(symptom, noSymptom)
	}
	if alert != "" && ctx.Err() == nil && lacksSymptom(g.state.whyAlarm()) {
		g.useHostNames(&alert)
		g.state.raise(alert)
	}
}

func alarmSymptom(views []harness.MemberView) string {
	for _, v := range views {
		if len(v.Alarms) > 0 {
			name, _, _ := strings.Cut(v.Alarms[0], " of ")
			return "etcd has raised the alarm " + name
		}
	}
	return ""
}

func memberSymptom(members []string, views []harness.MemberView) string {
	unhealthy := slices.Clone(members)
	for _, v := range views {
		if v.Serves {
			unhealthy = slices.DeleteFunc(unhealthy, func(host string) bool { return host == v.Host })
		}
	}
	if len(unhealthy) == 0 {
		return ""
	}
	return "etcd's health check fails on " + words.And(unhealthy)
}

func dataSymptom(hashes []harness.MemberHash) string {
	byCompaction := map[int64]uint32{} // hashes are comparable only at the same compaction revision
	for _, h := range hashes {
		if h.Error != "" {
			continue
		}
		if other, seen := byCompaction[h.CompactRevision]; seen && other != h.Hash {
			return "the consistency check fails: the members return different data for the same revision"
		}
		byCompaction[h.CompactRevision] = h.Hash
	}
	return ""
}

func latencySymptom(traffic []gameday.Second) string {
	if len(traffic) == 0 || traffic[len(traffic)-1].P50 < slowWrites {
		return ""
	}
	return fmt.Sprintf("writes take longer than %d ms", slowWrites.Milliseconds())
}
