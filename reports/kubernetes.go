package reports

import (
	"cmp"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Kubernetes describes how the disaster and the recovery affected a Kubernetes control plane that ran on the cluster.
type Kubernetes struct {
	Version        string `json:"version"`                   // as its API server reports it
	LeaderElection string `json:"leader_election,omitempty"` // of kube-controller-manager: "on" or "off"; absent in older reports
	// Incomplete is the reason why the record is incomplete, or "". If it is set, the measurements are not valid.
	Incomplete string `json:"incomplete,omitempty"`

	APIOutage     int64  `json:"api_outage_ms,omitempty"`   // total of the gaps
	APIOutageOpen bool   `json:"api_outage_open,omitempty"` // no write succeeded until the end: the outage is at least this long
	APIGaps       []Span `json:"api_gaps"`                  // without a successful write through the API server

	EtcdBack        int64      `json:"etcd_back_ms,omitempty"`        // when etcd answered linearizable reads again; absent: it always did, or never again
	ControllersBack int64      `json:"controllers_back_ms,omitempty"` // when a controller was first seen to act on the recovered cluster; absent: never
	Informers       []Informer `json:"informers"`

	ReadyPods     int                   `json:"ready_pods"`           // at the fault
	DisturbedPods []DisturbedPod        `json:"disturbed_pods"`       // the ready pods that a controller deleted, in order
	Unready       []UnreadyWorkload     `json:"unready_workloads"`    // workloads that temporarily had no ready pod
	Changed       int                   `json:"changed_objects"`      // objects that clients had changed before the fault
	Wrong         []harness.WrongObject `json:"wrong_objects"`        // changed objects that differ from their acknowledged state
	Components    []ComponentEvent      `json:"control_plane_events"` // starts and ends of its processes, in order
}

// Informer records how long one informer's cache took to match etcd. Times are measured from etcd's recovery, or from the fault
// if etcd stayed available.
type Informer struct {
	Name string `json:"name"`
	// EqualAfter is nil if the cache differed at the last comparison, or was never compared.
	EqualAfter    *int64   `json:"equal_after_ms,omitempty"`
	ComparedAfter int64    `json:"compared_after_ms,omitempty"` // when it was compared last; absent: it was not
	Differ        int      `json:"differing_objects,omitempty"` // objects that differed at the last comparison
	Differing     []string `json:"differing,omitempty"`         // the first few of them
}

// DisturbedPod is a healthy pod that a controller deleted because of the recovery.
type DisturbedPod struct {
	Pod      string `json:"pod"`
	Workload string `json:"workload"`
	By       string `json:"by"` // the controller
	At       int64  `json:"at_ms"`
}

// UnreadyWorkload is a workload without a ready pod.
type UnreadyWorkload struct {
	Workload string `json:"workload"`
	Longest  int64  `json:"longest_ms"`
}

// ComponentEvent is a start or an end of a process of the control plane.
type ComponentEvent struct {
	Component string `json:"component"`
	At        int64  `json:"at_ms"`
	Started   bool   `json:"started"`
	Asked     bool   `json:"asked,omitempty"` // the recovery or the drill asked for it
}

// PodsSeen reports whether it is known if Kubernetes disturbed pods: there were healthy ones, and the controllers acted.
func (k *Kubernetes) PodsSeen() bool {
	return k.Incomplete == "" && (len(k.DisturbedPods) > 0 || (k.ReadyPods > 0 && k.ControllersBack > 0))
}

// InformersEqual returns how long after etcd's recovery all informer caches matched etcd. If a cache never matched or was not
// compared, after is the observation time and atLeast is true.
func (k *Kubernetes) InformersEqual() (after int64, atLeast bool) {
	for _, i := range k.Informers {
		if i.EqualAfter == nil {
			after = max(after, i.ComparedAfter)
			atLeast = true
		} else {
			after = max(after, *i.EqualAfter)
		}
	}
	return after, atLeast || len(k.Informers) == 0
}

func kubernetesOf(ev *harness.Evidence) *Kubernetes {
	k := ev.Kubernetes
	if k == nil {
		return nil
	}
	out := &Kubernetes{
		Version: k.Version, Incomplete: k.Error, EtcdBack: wholeMS(k.EtcdBack), ControllersBack: wholeMS(k.ControllersBack),
		APIGaps: []Span{}, Informers: []Informer{}, DisturbedPods: []DisturbedPod{}, Unready: []UnreadyWorkload{}, Components: []ComponentEvent{},
		ReadyPods: k.ReadyPods, Changed: k.Changed, Wrong: append([]harness.WrongObject{}, k.Wrong...), LeaderElection: k.LeaderElection,
	}
	var outage time.Duration
	for _, g := range k.Gaps {
		is := Span{From: g.From.Milliseconds()}
		if g.Until > 0 {
			is.To = new(g.Until.Milliseconds())
		} else {
			out.APIOutageOpen = true
			g.Until = max(g.From, ev.Marks[harness.TrafficEnded])
		}
		outage += g.Until - g.From
		out.APIGaps = append(out.APIGaps, is)
	}
	out.APIOutage = wholeMS(outage)
	since := cmp.Or(k.EtcdBack, ev.Marks[harness.Struck])
	for _, i := range k.Informers {
		is := Informer{Name: i.Name}
		if i.Compared > since {
			is.ComparedAfter = wholeMS(i.Compared - since)
			is.Differ = i.Differ
			is.Differing = slices.Clone(i.Differing)
			if i.Equal {
				is.EqualAfter = new(wholeMS(max(0, i.EqualSince-since)))
			}
		}
		out.Informers = append(out.Informers, is)
	}
	for _, d := range k.Disturbed {
		out.DisturbedPods = append(out.DisturbedPods, DisturbedPod{Pod: d.Pod, Workload: d.Workload, By: d.By, At: d.At.Milliseconds()})
	}
	for _, u := range k.Unready {
		out.Unready = append(out.Unready, UnreadyWorkload{Workload: u.Workload, Longest: wholeMS(u.Longest)})
	}
	for _, c := range k.Components {
		out.Components = append(out.Components, ComponentEvent{Component: c.Component, At: c.At.Milliseconds(), Started: c.Started, Asked: c.Asked})
	}
	return out
}
