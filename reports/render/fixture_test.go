package render_test

import (
	"errors"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// restored is a report with all that a timeline is drawn from: a restore on three
// hosts from the newer of two backups, a third having failed.
func restored() reports.Report {
	upTo := func(from, to int64) reports.Span { return reports.Span{From: from, To: &to} }
	step := func(number int, name, host string, at, took int64) reports.Step {
		return reports.Step{Number: number, Name: name, Host: host, At: at, Took: took, Attempts: 1}
	}
	hosts := []string{"m1", "m2", "m3"}
	r := reports.Report{
		Schema: 1, Drill: "5d1c07aa", Scenario: "etcd-snapshot-restore", Runtime: "process", EtcdVersion: "3.7.3", Firedrill: "v0.4.0", Seed: 11,
		Started: time.Date(2026, 11, 25, 20, 14, 5, 0, time.UTC), CPUs: 8, Verdict: harness.Held,
		Faults:    []string{"lose the data directory on m2, m3", "kill etcd on m1"},
		Procedure: reports.Procedure{Outcome: "completed", Within: 120000},
		Findings: []harness.Finding{
			{Check: "quorum-was-lost", Kind: harness.Premise, Verdict: harness.Held, Claim: "no member reports a leader, and a fresh client is not served", Detail: "no member reported a leader from 21.310 s on"},
			{Check: "cut-at-snapshot", Kind: harness.Promise, Verdict: harness.Held, Claim: "everything up to the snapshot's revision is there, and nothing after it", Detail: "the cut is revision 4831, that of the snapshot"},
			{Check: "replicas-agree", Kind: harness.Promise, Verdict: harness.Held, Claim: "every member holds the same data", Detail: "m1, m2 and m3 hash to 4ad0c1f3 at revision 9044"},
			{Check: "members-are", Kind: harness.Promise, Verdict: harness.Held, Claim: "every member tells the same members: all of the site's hosts", Detail: "m1, m2 and m3, as each of them tells it"},
			{Check: "dead-stay-out", Kind: harness.Hazard, Verdict: harness.Violated, Claim: "the dead, powered on with their old disks, do not serve", Detail: "m2 served on its old disk, apart from the new cluster", Offending: []string{"m2 was read at 61.204 s: revision 4977 of cluster cdf818194e3a8c32"}},
			{Check: "revisions-unique", Kind: harness.Hazard, Verdict: harness.Held, Claim: "no revision was handed out twice", Detail: "9044 changes, each with a revision of its own"},
		},
		Moments: map[string]int64{
			"provisioned": 410, "booted": 1890, "traffic-began": 1902, "steady-state-seen": 4120, "struck": 20140, "took-effect": 20610, "detected": 20655,
			"quorum-lost": 21310, "procedure-began": 21420, "fetched": 22980, "restored": 24100, "history-replaced": 24130, "procedure-ended": 27905,
			"redundant": 28240, "settled": 29930, "traffic-ended": 30011, "collected": 31870,
		},
		Strikes: []reports.Strike{
			{Fault: "lose the data directory", Hosts: []string{"m2", "m3"}, At: 20140, Took: 312},
			{Fault: "kill etcd", Hosts: []string{"m1"}, At: 20460, Took: 150},
		},
		Backups: []reports.Backup{
			{Name: "20261125T201411Z.db", Host: "m1", At: 6200, Took: 640, Snapshot: 410, Verify: 90, Upload: 130, Bytes: 46 << 20, Keys: 41000, Revision: 2210, Kept: false},
			{Name: "20261125T201416Z.db", Host: "m1", At: 11200, Took: 655, Snapshot: 420, Verify: 92, Upload: 133, Bytes: 47 << 20, Keys: 41800, Revision: 4831, Kept: true},
			{Name: "20261125T201421Z.db", Host: "m1", At: 16200, Took: 210, Problem: "the trailer hash does not match"},
		},
		Fetches: []reports.Fetch{
			{Backup: "20261125T201416Z.db", Host: "m1", At: 21900, Fetch: 830, Verify: 95, Bytes: 47 << 20},
			{Backup: "20261125T201416Z.db", Host: "m2", At: 21900, Fetch: 940, Verify: 95, Bytes: 47 << 20},
			{Backup: "20261125T201416Z.db", Host: "m3", At: 21900, Fetch: 910, Verify: 95, Bytes: 47 << 20},
		},
		Phases: reports.Phases{Detection: 515, Fetch: 1560, Restore: 2680, Outage: 6840, OutageSpan: 8210, OutageOwn: 420, Redundancy: 6820, FirstAck: 5210, Recovered: 6490},
		Gaps: []reports.Gap{
			{From: 20135, To: 26630, MS: 6495, Cause: "lose the data directory on m2, m3"},
			{From: 27990, To: 28335, MS: 345, Cause: "a leader was elected"},
		},
		StockOutage:   9120,
		Loss:          &reports.Loss{AckedWrites: 5120, LostWrites: 1861, LostSpan: 8905, Cut: 4831},
		MembersBefore: slices.Clone(hosts), MembersAfter: slices.Clone(hosts),
		MemberIDsBefore: map[string]string{"m1": "8e9e05c52164694d", "m2": "91bc3c398fb3c146", "m3": "fd422379fda50e48"},
		MemberIDsAfter:  map[string]string{"m1": "71bc3c398fb3c11a", "m2": "5d0b1c398fb3c146", "m3": "a0422379fda50e48"},
		ClusterIDBefore: "cdf818194e3a8c32", ClusterIDAfter: "3e8a1b194e3a8c77",
		Directory: "firedrill-runs/20261125T201405Z-etcd-snapshot-restore",
		Rerun:     "firedrill run etcd-snapshot-restore --runtime process --seed 11",
	}
	for i, host := range hosts {
		r.Steps = append(r.Steps, step(1, "stop what is left of etcd", host, 21420, 40+int64(i)*9))
	}
	for i, host := range hosts {
		r.Steps = append(r.Steps, step(2, "fetch the newest backup that verifies", host, 21480, 1440+int64(i)*30))
	}
	for i, host := range hosts {
		r.Steps = append(r.Steps, step(3, "etcdutl snapshot restore", host, 23010, 1060+int64(i)*15))
	}
	for i, host := range hosts {
		r.Steps = append(r.Steps, step(4, "start etcd on the restored data", host, 24130, 2380+int64(i)*60))
	}
	r.Steps = append(r.Steps, step(5, "wait until every member is healthy", "m1", 26640, 1240))
	r.Tracks = []reports.Track{
		{Host: "m1", Power: []reports.Span{{From: 120}}, Etcd: []reports.Span{upTo(480, 20590), {From: 24190}}},
		{Host: "m2", Power: []reports.Span{upTo(130, 20450), {From: 21380}}, Etcd: []reports.Span{upTo(500, 20440), upTo(24230, 30600)}},
		{Host: "m3", Power: []reports.Span{upTo(140, 20450), {From: 21390}}, Etcd: []reports.Span{upTo(510, 20440), {From: 24260}}},
	}
	return r
}

func finding(kind harness.FindingKind, verdict harness.Verdict, check, detail string, offending ...string) harness.Finding {
	return harness.Finding{Check: check, Kind: kind, Verdict: verdict, Claim: "every member holds the same data", Detail: detail, Offending: offending}
}

func violated() reports.Report {
	r := restored()
	r.Verdict = harness.Violated
	r.Findings = append(r.Findings, finding(harness.Promise, harness.Violated, "members-are", "m2 tells 4 members, 3 were expected",
		"(unstarted a9) is in the list of m2", "write #812 by writer-3 at 3.210s, put /firedrill/7/g0/w3/k1: acked at 3.214s, revision 900 by member 8e9e05c52164694d of cluster cdf818194e3a8c32 in term 2"))
	r.Gaps[1].Open, r.OutageOpen, r.StockOutageOpen = true, true, true
	r.MembersAfter = []string{"(unstarted a9)", "m1"}
	r.MemberIDsAfter = map[string]string{"(unstarted a9)": "a9", "m1": "8e9e05c52164694d"}
	r.Loss, r.Phases.Redundancy, r.Phases.Detection, r.Phases.Restore = nil, 0, 0, 0
	r.Procedure = reports.Procedure{Outcome: "failed", Within: 60000, Detail: "step 6, start etcd on m2: the deadline of 1m0s passed\nconnection refused"}
	r.Unfit = []string{"timers were up to 310 ms late"}
	return r
}

// inconclusive is a report of an older version, which did not tell when hosts were up.
func inconclusive() reports.Report {
	r := restored()
	r.Verdict, r.Tracks = harness.Inconclusive, nil
	r.Findings[0] = finding(harness.Premise, harness.Inconclusive, "quorum-was-lost", "nobody was asked")
	r.Procedure, r.Gaps, r.Phases.Outage, r.Phases.OutageSpan, r.StockOutage = reports.Procedure{Outcome: "none"}, nil, 0, 0, 0
	r.Phases.OutageOwn = 0
	r.Loss, r.Listed = &reports.Loss{AckedWrites: 1}, &reports.Listed{At: 5020, Took: 12, Answered: true}
	r.MembersAfter, r.MemberIDsAfter, r.ClusterIDAfter = nil, nil, ""
	return r
}

func one(r reports.Report) []render.Outcome {
	return []render.Outcome{{Scenario: r.Scenario, Runtime: r.Runtime, Seed: r.Seed, Took: 35 * time.Second, Report: r}}
}

func outcomes() []render.Outcome {
	all := slices.Concat(one(restored()), one(violated()), one(inconclusive()))
	return append(all, render.Outcome{
		Scenario: "dcos-3-task-crash", Runtime: "process", Seed: 8, Took: 900 * time.Millisecond, Err: errors.New("boot m1: etcd exited with status 1\x00\nhint: look at its log"),
	})
}

// disturbed is a restore after which Kubernetes deleted healthy pods, and a client that ran on stayed wrong.
func disturbed() reports.Report {
	r := withKubernetes()
	r.Findings = append(r.Findings,
		finding(harness.Hazard, harness.Violated, "pods-undisturbed", "Kubernetes deleted 2 healthy pods: pod/web-7f9c-x2k4, pod/web-7f9c-b7tq (replicaset-controller); leader election was off", "replicaset-controller deleted pod/web-7f9c-x2k4 of deployment/web at 27.51 s"))
	k := r.Kubernetes
	k.DisturbedPods = []reports.DisturbedPod{
		{Pod: "pod/web-7f9c-x2k4", Workload: "deployment/web", By: "replicaset-controller", At: 27510},
		{Pod: "pod/web-7f9c-b7tq", Workload: "deployment/web", By: "replicaset-controller", At: 27540},
	}
	k.Unready = []reports.UnreadyWorkload{{Workload: "deployment/web", Longest: 3210}}
	k.Informers[2] = reports.Informer{Name: harness.InformerClient, ComparedAfter: 3900, Differ: 7, Differing: []string{"configmap/new", "deployment/old"}}
	k.Wrong = []harness.WrongObject{
		{Object: "configmap/new", Wrong: harness.ObjectLost}, {Object: "secret/token", Wrong: harness.ObjectLost},
		{Object: "configmap/deleted", Wrong: harness.ObjectResurrected}, {Object: "lease/leader", Wrong: harness.ObjectWentBack},
	}
	k.Components = append(k.Components, reports.ComponentEvent{Component: "kube-scheduler", At: 28800})
	return r
}

// withKubernetes is a restore that Kubernetes survived: its controllers were off until etcd was back.
func withKubernetes() reports.Report {
	r := restored()
	to, equal := int64(27300), []int64{0, 1210, 3460}
	r.Rerun += " --kubernetes"
	r.Kubernetes = &reports.Kubernetes{
		Version: "v1.37.2", LeaderElection: "off", APIOutage: 7120, APIGaps: []reports.Span{{From: 20180, To: &to}}, EtcdBack: 26630, ControllersBack: 29400,
		Informers: []reports.Informer{
			{Name: harness.InformerAPIServer, EqualAfter: &equal[1], ComparedAfter: 3900},
			{Name: harness.InformerControllers, EqualAfter: &equal[0], ComparedAfter: 3900},
			{Name: harness.InformerClient, EqualAfter: &equal[2], ComparedAfter: 3900},
		},
		ReadyPods: 12, DisturbedPods: []reports.DisturbedPod{}, Unready: []reports.UnreadyWorkload{}, Changed: 24, Wrong: []harness.WrongObject{},
		Components: []reports.ComponentEvent{
			{Component: "kube-apiserver", At: 2100, Started: true}, {Component: "kube-controller-manager", At: 2900, Started: true}, {Component: "kube-scheduler", At: 2910, Started: true},
			{Component: "kube-controller-manager", At: 21500, Asked: true}, {Component: "kube-controller-manager", At: 28100, Started: true, Asked: true},
		},
	}
	return r
}
