package reports

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Cause is the mistake that explains a Violated drill. It has the user's host names.
type Cause struct {
	ID     string `json:"id"`     // of the diagnosis, such as force-new-cluster-left
	Text   string `json:"text"`   // what went wrong
	Remedy string `json:"remedy"` // what to do
	Check  string `json:"check"`  // the violated promise that shows it

	// The step that brought it about. All are absent if no step did, or if it is not known.
	Step    int    `json:"step,omitempty"`
	Command string `json:"command,omitempty"` // or the name of a task or of a documented step
	Host    string `json:"host,omitempty"`    // "": the workstation
	Place   string `json:"place,omitempty"`   // in the runbook, as in "restore.sh:12"
	File    string `json:"file,omitempty"`    // the path of that place's file
	Line    int    `json:"line,omitempty"`
}

// diagnosis names a wrong result in which every member looks healthy: several clusters, or an empty one. It returns "" for
// any other.
func diagnosis(ev *harness.Evidence) string {
	serving := lists.Filter(ev.After, func(v harness.MemberView) bool { return v.Serves })
	leaders := lists.Filter(serving, func(v harness.MemberView) bool { return v.Leader == v.MemberID })
	listed := 0
	for _, v := range leaders {
		listed += len(v.Members)
	}
	hosts := func(views []harness.MemberView) string {
		return words.And(lists.Map(views, func(v harness.MemberView) string { return v.Host }))
	}
	numbers := []string{2: "two", "three", "four", "five", "six", "seven", "eight", "nine"}
	switch n := len(leaders); {
	case n > 1 && n < len(numbers) && listed == n:
		return fmt.Sprintf("The recovery left %s clusters of one: on %s, etcd lists only itself.", numbers[n], hosts(leaders))
	case n > 1 && n < len(numbers) && listed <= len(ev.After): // two leaders of one cluster would list more
		return fmt.Sprintf("The recovery left %s separate clusters, whose leaders are on %s.", numbers[n], hosts(leaders))
	case len(ev.Before) > 0 && beganEmpty(ev, serving):
		return fmt.Sprintf("The recovery left an empty cluster: on %s, etcd started without data.", hosts(serving))
	}
	return ""
}

// beganEmpty reports whether all these members last began without data, and one of them founded a cluster.
func beganEmpty(ev *harness.Evidence, members []harness.MemberView) (founded bool) {
	struck, _ := ev.At(harness.Struck)
	for _, v := range members {
		starts := slices.DeleteFunc(slices.Clone(ev.Starts), func(s harness.HostStart) bool {
			return s.Host != v.Host || s.At < struck || s.EtcdStart == nil || s.Data == harness.OwnData
		})
		if len(starts) == 0 || starts[len(starts)-1].Data != harness.NoData {
			return false
		}
		founded = founded || !starts[len(starts)-1].Joins
	}
	return founded
}
