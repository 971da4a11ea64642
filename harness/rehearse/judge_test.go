package rehearse

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/trial"
	"github.com/etcd-firedrill/firedrill/reports"
)

// allSeen returns the observations of a rehearsal in which every promise held.
func allSeen() (Options, reports.Rehearsal, seen) {
	started := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	taken, keys := started.Add(-time.Hour), int64(100)
	r := reports.Rehearsal{
		Started: started, Members: 3, EtcdVersion: "3.7.3", Keys: &keys, Source: reports.RehearsedSource{Bytes: 40_992, Taken: &taken},
		Snapshot: &reports.RehearsedFile{Revision: 101, StorageVersion: "3.6.0"},
		Phases:   reports.RehearsalPhases{Restore: 20, FirstAck: 900, Serving: 1000, Recovered: 1500, MemberLoss: 1200},
	}
	s := seen{fetched: time.Second, waited: 1500 * time.Millisecond, serving: true, write: writeResult(nil)}
	ev := &s.evidence
	ev.Hosts, ev.BornHosts, ev.ElectionTimeout = harness.HostNames(1, 3), harness.HostNames(1, 3), time.Second
	var members []harness.Member
	for i, host := range ev.Hosts {
		members = append(members, harness.Member{ID: uint64(i + 1), Name: host})
	}
	for _, m := range members {
		r.Hosts = append(r.Hosts, reports.RehearsedHost{Host: m.Name, Restore: 20, Up: 300})
		ev.After = append(ev.After, harness.MemberView{Host: m.Name, ClusterID: 0xc1, MemberID: m.ID, Members: members, Serves: true})
		ev.Hashes = append(ev.Hashes, harness.MemberHash{Host: m.Name, Revision: 101, CompactRevision: 7, Hash: 0x4ad0c1f3})
	}
	ev.Trials = []harness.TrialRecord{{
		Spec: trial.RestartEveryHost{}.Spec(), Ran: true, Sent: 20, Acked: 20, Read: true, Found: 20,
		Restarts:     []harness.Restart{{Hosts: []string{"m1"}}, {Hosts: []string{"m2"}}, {Hosts: []string{"m3"}}, {Hosts: ev.Hosts}},
		HashesBefore: slices.Clone(ev.Hashes), HashesAfter: slices.Clone(ev.Hashes),
	}, {
		Spec: trial.KillOneMember{}.Spec(), Ran: true, Sent: 20, Acked: 20, Read: true, Found: 20,
		Struck: []string{"m2"}, Told: []harness.MemberView{{Host: "m2", Error: "the host is powered off"}},
	}}
	return Options{MaxAge: 2 * time.Hour, RTO: 2 * time.Second, MinKeys: 100, Revision: 101}, r, s
}

func judge(o Options, r reports.Rehearsal, s seen) []harness.Finding {
	return (&rehearsal{o: o, report: r, seen: s}).judge()
}

// Each finding is violated by its fault, and inconclusive without evidence.
func TestJudge(t *testing.T) {
	o, r, s := allSeen()
	for _, f := range judge(o, r, s) {
		if f.Verdict != held || f.Claim == "" || f.Detail == "" || f.Kind != harness.Promise {
			t.Errorf("got %+v, want a held promise with a claim and a detail", f)
		}
	}
	few := int64(99)
	for what, c := range map[string]struct {
		change func(*Options, *reports.Rehearsal, *seen)
		check  string
		want   harness.Verdict
		detail string
	}{
		"no snapshot": {func(_ *Options, r *reports.Rehearsal, s *seen) {
			r.Snapshot, r.Hosts, s.unfit = nil, nil, "it is empty"
		}, "snapshot-whole", violated, "it is empty"},
		"never fetched":         {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.fetched = 0 }, "snapshot-whole", inconclusive, "not fetched"},
		"never read":            {func(_ *Options, r *reports.Rehearsal, _ *seen) { r.Snapshot = nil }, "format-known", inconclusive, "not read"},
		"too new":               {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.tooNew = "it was written by etcd 3.9" }, "format-known", violated, "3.9"},
		"too new to restore":    {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.tooNew = "it was written by etcd 3.9" }, "restored-everywhere", inconclusive, "cannot read"},
		"not restored":          {func(_ *Options, r *reports.Rehearsal, _ *seen) { r.Hosts[1].Restore, r.Hosts[1].Problem = 0, "exit 1" }, "restored-everywhere", violated, "1 host"},
		"not restored: serving": {func(_ *Options, r *reports.Rehearsal, _ *seen) { r.Hosts[1].Restore, r.Hosts[1].Problem = 0, "exit 1" }, "members-serve", inconclusive, "not restored"},
		"there is none": {func(_ *Options, r *reports.Rehearsal, s *seen) {
			r.Snapshot, r.Hosts, s.none, s.unfit = nil, nil, true, "there is no object"
		}, "snapshot-whole", violated, "no object"},
		"none to restore": {func(_ *Options, r *reports.Rehearsal, s *seen) {
			r.Snapshot, r.Hosts, s.none, s.unfit = nil, nil, true, "there is no object"
		}, "restored-everywhere", inconclusive, "there is no snapshot"},
		"a version that is none": {func(_ *Options, r *reports.Rehearsal, _ *seen) { r.Snapshot.StorageVersion = "new\x1b" }, "format-known", inconclusive, `new\x1b`},
		"an etcd of no version":  {func(_ *Options, r *reports.Rehearsal, _ *seen) { r.EtcdVersion = "" }, "format-known", inconclusive, "unknown which is newer"},
		"before 3.6": {func(_ *Options, r *reports.Rehearsal, _ *seen) {
			r.Snapshot.StorageVersion, r.Snapshot.ClusterVersion = "", "3.5.0"
		}, "format-known", held, "no storage version"},
		"of a newer cluster": {func(_ *Options, r *reports.Rehearsal, _ *seen) {
			r.Snapshot.StorageVersion, r.Snapshot.ClusterVersion = "", "3.8.0"
		}, "format-known", inconclusive, "3.8.0"},
		"a host missing":           {func(_ *Options, r *reports.Rehearsal, _ *seen) { r.Hosts = r.Hosts[:2] }, "restored-everywhere", inconclusive, ""},
		"a host missing: serving":  {func(_ *Options, r *reports.Rehearsal, _ *seen) { r.Hosts = r.Hosts[:2] }, "members-serve", inconclusive, ""},
		"a host missing: its hash": {func(_ *Options, r *reports.Rehearsal, _ *seen) { r.Hosts = r.Hosts[:2] }, "hashes-equal", inconclusive, ""},
		"serves no longer": {func(_ *Options, _ *reports.Rehearsal, s *seen) {
			s.evidence.After[1].Serves, s.evidence.After[1].ServeError = false, "no leader"
		}, "members-serve", inconclusive, "a later check failed: m2 does not serve requests: no leader"},
		"may not read": {func(_ *Options, r *reports.Rehearsal, s *seen) {
			s.evidence.After[1].Serves, s.evidence.After[1].ServeError, r.Snapshot.Auth = false, "permission denied", true
		}, "members-serve", held, ""},
		"restore unseen":  {func(_ *Options, r *reports.Rehearsal, _ *seen) { r.Hosts[1].Restore = 0 }, "restored-everywhere", inconclusive, ""},
		"no host":         {func(_ *Options, r *reports.Rehearsal, _ *seen) { r.Hosts = nil }, "restored-everywhere", inconclusive, ""},
		"does not serve":  {func(_ *Options, r *reports.Rehearsal, s *seen) { r.Hosts[2].Problem, s.serving = "no leader", false }, "members-serve", violated, ""},
		"serving unseen":  {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.serving = false }, "members-serve", inconclusive, ""},
		"another cluster": {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.evidence.After[1].ClusterID = 0xc2 }, "members-agree", violated, ""},
		"a ghost": {func(_ *Options, _ *reports.Rehearsal, s *seen) {
			s.evidence.After[1].Members = append(s.evidence.After[1].Members[:3:3], harness.Member{ID: 9})
		}, "members-agree", violated, ""},
		"a ghost in all": {func(_ *Options, _ *reports.Rehearsal, s *seen) {
			for i := range s.evidence.After {
				s.evidence.After[i].Members = append(s.evidence.After[i].Members[:3:3], harness.Member{ID: 9})
			}
		}, "members-agree", violated, ""},
		"of another cluster": {func(_ *Options, _ *reports.Rehearsal, s *seen) {
			for i := range s.evidence.After {
				s.evidence.After[i].Members = []harness.Member{{ID: 7, Name: "m1"}, {ID: 8, Name: "m2"}, {ID: 9, Name: "m3"}}
			}
		}, "members-agree", violated, ""},
		"one of them twice": {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.evidence.After[2].MemberID = 1 }, "members-agree", violated, ""},
		"a learner in all": {func(_ *Options, _ *reports.Rehearsal, s *seen) {
			for i := range s.evidence.After {
				s.evidence.After[i].Members[2].Learner = true // all views share the list
			}
		}, "members-agree", violated, ""},
		"a view too few":     {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.evidence.After = s.evidence.After[:2] }, "members-agree", inconclusive, ""},
		"an alarm unseen":    {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.evidence.After = s.evidence.After[:2] }, "no-alarm", inconclusive, ""},
		"a view missing":     {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.evidence.After[1].Error = "refused" }, "members-agree", inconclusive, "m2"},
		"no views":           {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.evidence.After = nil }, "members-agree", inconclusive, ""},
		"another hash":       {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.evidence.Hashes[2].Hash = 0 }, "hashes-equal", violated, "m3 has 00000000"},
		"another compaction": {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.evidence.Hashes[2].CompactRevision = 8 }, "hashes-equal", violated, "m3 at 8"},
		"a hash missing":     {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.evidence.Hashes[0].Error = "refused" }, "hashes-equal", inconclusive, "m1"},
		"an alarm":           {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.evidence.After[1].Alarms = []string{"CORRUPT of 1"} }, "no-alarm", violated, ""},
		"an alarm in it":     {func(_ *Options, r *reports.Rehearsal, _ *seen) { r.Snapshot.Alarms = []string{"NOSPACE"} }, "no-alarm", violated, "NOSPACE"},
		"alarms unseen":      {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.evidence.After = nil }, "no-alarm", inconclusive, ""},
		"no write":           {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.write = writeResult(rpctypes.ErrNoSpace) }, "takes-writes", violated, "space exceeded"},
		"a write refused":    {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.write = writeResult(rpctypes.ErrUserEmpty) }, "takes-writes", inconclusive, "refused the user"},
		"writes untried":     {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.write = harness.Result{} }, "takes-writes", inconclusive, ""},
		"a write not undone": {func(_ *Options, _ *reports.Rehearsal, s *seen) {
			s.write = writeResult(errors.New("still there on m2"))
		}, "takes-writes", violated, "still there on m2"},
		"may only write": {func(_ *Options, _ *reports.Rehearsal, s *seen) {
			s.write = writeResult(errors.Join(rpctypes.ErrPermissionDenied))
		}, "takes-writes", inconclusive, "permission denied"},
		"a write not read back": {func(_ *Options, r *reports.Rehearsal, s *seen) {
			r.Hosts[2].Problem, s.serving = "etcd does not start", false
		}, "takes-writes", inconclusive, "not every member was confirmed to serve"},
		"a loss not tried": {func(_ *Options, r *reports.Rehearsal, s *seen) {
			r.Hosts[2].Problem, s.serving = "etcd does not start", false
		}, "survives-member-loss", inconclusive, "not every member was confirmed to serve"},
		"stops without one": {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.evidence.Trials[1].Acked = 0 }, "survives-member-loss", violated, "m2"},
		"loss untried":      {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.evidence.Trials[1].Ran = false }, "survives-member-loss", inconclusive, "the test was skipped"},
		"restarts untried":  {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.evidence.Trials = nil }, "restart-keeps-members", inconclusive, "the test was skipped"},
		"a restart missing": {func(_ *Options, _ *reports.Rehearsal, s *seen) {
			s.evidence.Trials[0].Restarts = s.evidence.Trials[0].Restarts[:3]
		}, "restart-keeps-members", inconclusive, "3 of 4"},
		"no hash after the restarts":    {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.evidence.Trials[0].HashesAfter = nil }, "restart-keeps-members", inconclusive, "cannot determine"},
		"other data after the restarts": {func(_ *Options, _ *reports.Rehearsal, s *seen) { s.evidence.Trials[0].HashesAfter[1].Hash = 0 }, "restart-keeps-members", violated, "m2"},
		"slow trials":                   {func(_ *Options, r *reports.Rehearsal, _ *seen) { r.Phases.Total = 62_001 }, "within-rto", held, "1.5s"},
		"too old":                       {func(o *Options, _ *reports.Rehearsal, _ *seen) { o.MaxAge = 59 * time.Minute }, "young-enough", violated, "60 min ago"},
		"of the future": {func(_ *Options, r *reports.Rehearsal, _ *seen) {
			late := r.Started.Add(time.Hour)
			r.Source.Taken = &late
		}, "young-enough", inconclusive, "clock skew"},
		"of a moment ahead": {func(_ *Options, r *reports.Rehearsal, _ *seen) {
			late := r.Started.Add(time.Second)
			r.Source.Taken = &late
		}, "young-enough", held, ""},
		"of unknown age": {func(_ *Options, r *reports.Rehearsal, _ *seen) { r.Source.Taken = nil }, "young-enough", inconclusive, ""},
		"too slow":       {func(o *Options, _ *reports.Rehearsal, _ *seen) { o.RTO = 1499 * time.Millisecond }, "within-rto", violated, "1.5s"},
		"too slow, as was the machine": {func(o *Options, _ *reports.Rehearsal, s *seen) {
			o.RTO, s.evidence.Machine.Unfit = 1499*time.Millisecond, "the machine was too busy"
		}, "within-rto", inconclusive, "perhaps because the machine was too busy"},
		"too slow by less than a stall": {func(o *Options, _ *reports.Rehearsal, s *seen) {
			o.RTO = 1300 * time.Millisecond
			s.restoreBegan = 10 * time.Second
			s.evidence.Machine.Stalls = []harness.Stall{{At: 10400 * time.Millisecond, Late: 300 * time.Millisecond}}
		}, "within-rto", inconclusive, "perhaps because this machine stalled for 0.3 s"},
		"too slow, with a stall while the hosts started": {func(o *Options, _ *reports.Rehearsal, s *seen) {
			o.RTO = 1300 * time.Millisecond
			s.restoreBegan = 10 * time.Second
			s.evidence.Machine.Stalls = []harness.Stall{{At: 9 * time.Second, Late: 5 * time.Second}}
		}, "within-rto", violated, "1.5s"},
		"never recovered": {func(_ *Options, r *reports.Rehearsal, _ *seen) { r.Phases.Recovered = 0 }, "within-rto", inconclusive, ""},
		"never recovered, on a busy machine": {func(_ *Options, r *reports.Rehearsal, s *seen) {
			r.Phases.Recovered, s.waited, s.evidence.Machine.Unfit = 0, time.Minute, "the machine was too busy"
		}, "within-rto", inconclusive, ""},
		"never recovered, and it is late": {func(_ *Options, r *reports.Rehearsal, s *seen) {
			r.Phases.Recovered, s.waited = 0, time.Minute
		}, "within-rto", violated, "had not recovered after 1m0s; the limit is 2s"},
		"not restored, and it is late": {func(_ *Options, r *reports.Rehearsal, s *seen) {
			r.Phases.Recovered, s.waited, r.Hosts[1].Restore = 0, time.Minute, 0
		}, "within-rto", violated, "had not recovered"},
		"never recovered, and there is time": {func(_ *Options, r *reports.Rehearsal, s *seen) {
			r.Phases.Recovered, r.Phases.Total, s.waited = 0, 62_000, 1999*time.Millisecond
		}, "within-rto", inconclusive, "not confirmed"},
		"late before it was begun": {func(_ *Options, r *reports.Rehearsal, s *seen) {
			r.Phases.Recovered, r.Phases.Total, s.waited, s.unfit, r.Hosts = 0, 62_000, 0, "it is empty", nil
		}, "within-rto", inconclusive, "not an intact snapshot"},
		"late, and nobody may look": {func(_ *Options, r *reports.Rehearsal, s *seen) {
			r.Phases.Recovered, s.waited, r.Snapshot.Auth = 0, time.Minute, true
		}, "within-rto", inconclusive, "not confirmed"},
		"too few keys":        {func(_ *Options, r *reports.Rehearsal, _ *seen) { r.Keys = &few }, "enough-keys", violated, "99"},
		"keys uncounted":      {func(_ *Options, r *reports.Rehearsal, s *seen) { r.Keys, s.uncounted = nil, "permission denied" }, "enough-keys", inconclusive, "permission denied"},
		"an earlier revision": {func(o *Options, _ *reports.Rehearsal, _ *seen) { o.Revision = 102 }, "revision-reached", violated, "101"},
	} {
		o, r, s := allSeen()
		c.change(&o, &r, &s)
		findings := judge(o, r, s)
		seen := false
		for _, f := range findings {
			if f.Check == c.check {
				seen = true
				if f.Verdict != c.want || !strings.Contains(f.Detail, c.detail) {
					t.Errorf("%s: %s is %s: %s; want %s, %q", what, f.Check, f.Verdict, f.Detail, c.want, c.detail)
				}
			}
		}
		if !seen {
			t.Errorf("%s: there is no finding %s", what, c.check)
		}
		if c.want != held && harness.Judge(findings, false) == held {
			t.Errorf("%s: the rehearsal held", what)
		}
	}
}

func TestBoundsThatWereNotGivenAreNotJudged(t *testing.T) {
	_, r, s := allSeen()
	r.Members = 2
	for _, f := range judge(Options{}, r, s) {
		switch f.Check {
		case "young-enough", "within-rto", "enough-keys", "revision-reached", "survives-member-loss":
			t.Errorf("%s was not asked for", f.Check)
		}
	}
}

func TestNewer(t *testing.T) {
	for _, c := range []struct {
		version, than string
		want, known   bool
	}{
		{"3.8.0", "3.7.3", true, true}, {"3.7.0", "3.7.3", false, true}, {"3.6.0", "3.7.3", false, true}, {"4.0.0", "3.7.3", true, true}, {"3.10.0", "3.9.1", true, true},
		{"", "3.7.3", false, false}, {"3.8", "", false, false}, {"nonsense", "3.7.3", false, false},
	} {
		if got, known := newer(c.version, c.than); got != c.want || known != c.known {
			t.Errorf("%q is newer than %q: got %v, known: %v, want %v and %v", c.version, c.than, got, known, c.want, c.known)
		}
	}
}
