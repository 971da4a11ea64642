package site

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/reports"
)

// This file puts the user's own host names into the texts that people read while a drill runs.
//
// The evidence keeps the drill's names, m1, m2 and so on, because the checks depend on them.

// UserNamesInSentence replaces the drill's host names in one of firedrill's messages with the user's. cluster may be nil.
func UserNamesInSentence(cluster *layout.Cluster, text string) string {
	if cluster == nil {
		return text
	}
	var r reports.Report
	for _, m := range cluster.Hosts() {
		r.RealHosts = append(r.RealHosts, reports.RealHost{Host: m.Host, Names: []string{m.Hostname}})
	}
	return r.WithHostNames(text)
}

// UserNamesInProgress wraps a progress callback, so that each event's Display text uses the user's host names.
func UserNamesInProgress(cluster *layout.Cluster, progress func(harness.Event)) func(harness.Event) {
	if cluster == nil || progress == nil {
		return progress
	}
	return func(e harness.Event) {
		own, quoted := splitQuotation(e)
		if e.Host != "" && !strings.HasPrefix(own, e.Host+":") {
			own = e.Host + ": " + own
		}
		if named := UserNamesInSentence(cluster, own); named != own {
			e.Display = named + quoted
		}
		progress(e)
	}
}

// splitQuotation separates firedrill's own words in an event from the rest, which may be a command, its output or a hint.
func splitQuotation(e harness.Event) (own, quoted string) {
	if e.Kind == harness.RunbookEvent {
		return "", e.Text
	}
	colon := strings.Index(e.Text, ": ")
	if colon < 0 || e.NoQuotation || e.Kind == harness.FaultEvent || e.Kind == harness.TrialEvent {
		return e.Text, ""
	}
	return e.Text[:colon+1], e.Text[colon+1:]
}
