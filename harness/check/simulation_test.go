package check_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// dataSource is where a recovered cluster gets its data.
type dataSource int

const (
	fromOwnDisks dataSource = iota // the history is not replaced
	fromSurvivor
	fromBackup
)

// recoveryKind is a sound way to recover.
type recoveryKind struct {
	name     string
	source   dataSource
	bump     int64
	forced   bool // the cluster keeps its ID, and its terms go on
	oldToken bool // the cluster keeps its ID, and its terms start again
	twice    bool // another restored cluster serves the clients first
}

var recoveryKinds = []recoveryKind{
	{name: "one history"},
	{name: "forced start", source: fromSurvivor, forced: true},
	{name: "survivor's snapshot", source: fromSurvivor},
	{name: "survivor's snapshot with a bump", source: fromSurvivor, bump: 1e9},
	{name: "survivor's snapshot with a small bump", source: fromSurvivor, bump: 50},
	{name: "backup", source: fromBackup},
	{name: "backup with a bump", source: fromBackup, bump: 1e9},
	{name: "backup with the old token", source: fromBackup, oldToken: true},
	{name: "backup restored twice", source: fromBackup, twice: true},
	{name: "backup restored twice with the old token", source: fromBackup, twice: true, oldToken: true},
}

const (
	lastingLease  int64 = 7
	expiringLease int64 = 9
)

// simulation is a drill on a simulatedEtcd. Unlike a world, which sends arbitrary writes and observes all of them, it has the
// clients of package workload and the blind spots of a drill: a watcher that hangs, and a history that is compacted or unread.
type simulation struct {
	book
	recoveryKind
	ev  *harness.Evidence
	cut int64 // the last revision of the old history that was kept
	// blind is true if the evidence may lack a change, because neither the watcher nor the replay has its revision.
	blind bool

	rnd        *rand.Rand
	now        time.Duration
	etcd       *simulatedEtcd
	generation int
	values     uint64
	known      map[string]int64   // the mod_revision of each key, as the writer last saw it
	proposals  [][]harness.Effect // unanswered writes that may still take effect
	recent     []string           // the keys that were written, in order
	watched    int64              // the last revision that the watcher has received
}

func simulate(seed uint64, kind recoveryKind) *simulation {
	s := &simulation{
		recoveryKind: kind, rnd: rand.New(rand.NewPCG(seed, 0)), known: map[string]int64{}, watched: 1,
		etcd: &simulatedEtcd{id: bornID, term: 2, revision: 1, first: 1},
		ev: &harness.Evidence{
			Hosts: []string{"m1"}, BornHosts: []string{"m1"}, Writers: 1, Rate: 1, Marks: map[harness.Mark]time.Duration{},
			Before:  []harness.MemberView{{Host: "m1", ClusterID: bornID}},
			Watcher: harness.WatcherRecord{Opened: true, From: 2},
		},
	}
	s.ev.Ledger = &s.book

	s.answer(s.attach(lastingLease))
	s.answer(s.attach(expiringLease))
	s.serve(10)
	s.struggle()
	s.ev.Backups = []harness.Backup{{Name: "b1", Verified: true, Begun: s.tick(), Took: 1, Revision: s.etcd.revision}}
	s.struggle()
	s.ev.LeasesBefore = []harness.LeaseView{s.leaseView(lastingLease, time.Hour), s.leaseView(expiringLease, time.Second)}

	s.mark(harness.Struck)
	s.generation++
	s.struggle()
	s.mark(harness.ProcedureBegan)
	if kind.source != fromOwnDisks {
		s.replaceHistory()
	}
	s.struggle()
	s.mark(harness.ProcedureEnded)

	s.expire(expiringLease)
	compactable := s.etcd.revision
	s.serve(12)
	s.struggle()
	s.collect(compactable)
	return s
}

func (s *simulation) tick() time.Duration {
	s.now += time.Millisecond
	return s.now
}

func (s *simulation) mark(m harness.Mark) { s.ev.Marks[m] = s.tick() }

func (s *simulation) oneIn(n int) bool { return s.rnd.IntN(n) == 0 }

func (s *simulation) put(key string) harness.Effect {
	s.values++
	return harness.Effect{Key: key, Value: s.values}
}

func (s *simulation) attach(lease int64) harness.Operation {
	e := s.put(fmt.Sprintf("lease/l%d/k%d", lease, s.rnd.IntN(3)))
	e.Lease = lease
	return harness.Operation{Client: "lease", Kind: harness.LeaseOp, Call: s.tick(), Effects: []harness.Effect{e}}
}

func (s *simulation) probe() harness.Operation {
	e := s.put(fmt.Sprintf("g%d/probe/k%d", s.generation, s.rnd.IntN(4)))
	return harness.Operation{Client: "probe", Kind: harness.ProbeOp, Call: s.tick(), Effects: []harness.Effect{e}}
}

// transaction puts or deletes one or two keys, if they are as the writer knows them.
func (s *simulation) transaction() harness.Operation {
	o := harness.Operation{Client: "writer", Kind: harness.WriteOp, Call: s.tick()}
	count := 1
	if s.oneIn(4) {
		count = 2
	}
	for _, k := range s.rnd.Perm(4)[:count] {
		e := s.put(fmt.Sprintf("g%d/writer/k%d", s.generation, k))
		if s.known[e.Key] > 0 && s.oneIn(2) {
			e = harness.Effect{Key: e.Key, Delete: true}
		}
		e.Guarded = true
		e.Guard = s.known[e.Key]
		o.Effects = append(o.Effects, e)
	}
	return o
}

func (s *simulation) anyWrite() harness.Operation {
	switch s.rnd.IntN(8) {
	case 0:
		return s.attach(lastingLease)
	case 1:
		return s.probe()
	}
	return s.transaction()
}

// finish records an operation. The writer then reads its keys again.
func (s *simulation) finish(o harness.Operation) {
	o.Return = s.tick()
	s.add(o)
	for _, e := range o.Effects {
		s.known[e.Key] = s.etcd.modRevision(e.Key)
		if o.Kind != harness.LeaseOp {
			s.recent = append(s.recent, e.Key)
		}
	}
}

func (s *simulation) answer(o harness.Operation) {
	s.etcd.acknowledge(&o, s.now)
	s.finish(o)
}

// read returns an answered read of a recently written key. A serializable one may come from a member that lags.
func (s *simulation) read() harness.Operation {
	key := s.recent[max(0, len(s.recent)-1-s.rnd.IntN(8))]
	o := harness.Operation{Client: "reader", Kind: harness.ReadOp, Call: s.tick(), Read: &harness.Read{Key: key, Serializable: s.oneIn(3)}}
	s.etcd.acknowledge(&o, s.now)
	if o.Read.Serializable {
		o.Revision = max(s.etcd.first, o.Revision-s.rnd.Int64N(3))
	}
	o.Read.Found = s.etcd.get(key, o.Revision)
	return o
}

// serve acknowledges this many changes of the writer.
func (s *simulation) serve(changes int) {
	for changes > 0 {
		s.answer(s.transaction())
		if s.ops[len(s.ops)-1].Effective {
			changes--
		}
		if s.oneIn(3) {
			s.answer(s.probe())
			s.finish(s.read())
		}
	}
}

// struggle leaves many writes unanswered. They take effect at once, later or never.
func (s *simulation) struggle() {
	for range s.rnd.IntN(24) {
		switch s.rnd.IntN(10) {
		case 0, 1:
			s.answer(s.anyWrite())
		case 2, 3:
			s.finish(s.read())
		case 4, 5:
			o := s.anyWrite()
			s.etcd.commit(o.Effects, s.now)
			s.finish(o)
		case 6, 7:
			o := s.anyWrite()
			s.proposals = append(s.proposals, o.Effects)
			s.finish(o)
		case 8:
			if len(s.proposals) > 0 {
				i := s.rnd.IntN(len(s.proposals))
				s.etcd.commit(s.proposals[i], s.tick())
				s.proposals = slices.Delete(s.proposals, i, i+1)
			}
		case 9:
			s.etcd.revision++ // a client that is not the drill's
		}
	}
}

// replaceHistory starts the recovered cluster. Each request that is in flight reaches the old cluster, the new one or neither.
func (s *simulation) replaceHistory() {
	inFlight, waiting := s.sendLastRequests()
	old := s.etcd
	s.cut = s.ev.Backups[0].Revision
	if s.source == fromSurvivor {
		s.cut = max(s.cut, old.revision-s.rnd.Int64N(3))
		// The survivor may apply more of its log after it was read.
		s.ev.Survivors = []harness.SurvivorRead{{Host: "m1", Revision: s.cut - s.rnd.Int64N(2)}}
	}

	s.blind = s.oneIn(2)
	if s.blind {
		s.watchUpTo(old.revision - s.rnd.Int64N(6))
	} else {
		s.watchUpTo(old.revision)
	}
	if s.twice {
		s.start(old)
		s.serve(2)
		s.struggle()
		s.watchUpTo(s.etcd.revision)
	}

	s.mark(harness.HistoryReplaced)
	s.start(old)
	for _, o := range inFlight {
		s.finish(o)
	}
	for _, o := range waiting {
		s.finish(s.read())
		if s.oneIn(2) {
			s.deliver(&o)
		}
		s.finish(o)
	}
}

// sendLastRequests returns the requests that the old cluster has handled, and those that still wait for a connection.
func (s *simulation) sendLastRequests() (handled, waiting []harness.Operation) {
	for range s.rnd.IntN(4) {
		o := s.anyWrite()
		if s.oneIn(2) {
			waiting = append(waiting, o)
			continue
		}
		s.deliver(&o)
		handled = append(handled, o)
	}
	if s.oneIn(3) {
		handled = append(handled, s.read())
	}
	return handled, waiting
}

// deliver applies a write, and usually loses the response.
func (s *simulation) deliver(o *harness.Operation) {
	if s.oneIn(3) {
		s.etcd.acknowledge(o, s.now)
	} else {
		s.etcd.commit(o.Effects, s.now)
	}
}

// start moves the clients to a new cluster with the data that old had at the cut.
func (s *simulation) start(old *simulatedEtcd) {
	next := old.copyAt(s.cut, s.bump)
	switch {
	case s.forced:
		next.term++
	case !s.oldToken:
		next.id = s.etcd.id + 1
	}
	s.ev.Starts = append(s.ev.Starts, harness.HostStart{Host: "m1", At: s.now, EtcdStart: &harness.EtcdStart{Data: harness.OtherData}})
	s.etcd = next
	s.proposals = nil
	s.generation++
}

// watchUpTo resumes the watcher after its last event.
func (s *simulation) watchUpTo(revision int64) {
	if s.watched < s.etcd.compacted {
		s.ev.Watcher.Told = "required revision has been compacted"
		s.ev.Watcher.ToldAt = s.now
		return
	}
	for _, e := range s.etcd.events(s.watched+1, revision) {
		s.seen = append(s.seen, e)
		s.watched = e.Revision
	}
	s.ev.Watcher.Last = s.watched
}

func (s *simulation) expire(lease int64) {
	var deletes []harness.Effect
	for _, key := range s.etcd.leasedKeys(lease) {
		deletes = append(deletes, harness.Effect{Key: key, Delete: true})
	}
	s.etcd.commit(deletes, s.tick())
}

func (s *simulation) leaseView(lease int64, remaining time.Duration) harness.LeaseView {
	keys := s.etcd.leasedKeys(lease)
	return harness.LeaseView{ID: lease, Remaining: remaining, Keys: keys, Found: keys, At: s.now}
}

// collect reads the recovered cluster. A maintenance job may have compacted it, at most up to a revision.
func (s *simulation) collect(compactable int64) {
	e := s.etcd
	s.watchUpTo(e.revision)
	s.ev.Marks[harness.TrafficEnded] = s.now + 2*time.Second
	s.ev.After = []harness.MemberView{{Host: "m1", ClusterID: e.id, Serves: true, Revision: e.revision}}
	s.ev.LeasesAfter = []harness.LeaseView{s.leaseView(lastingLease, time.Hour), s.leaseView(expiringLease, -1)}
	s.final = e.dump()

	sent := harness.WatchSpan{From: compactable + 1, To: e.revision}
	for _, event := range e.events(sent.From, sent.To) {
		sent.Add(event)
	}
	s.ev.MemberWatches = []harness.MemberWatch{{Host: "m1", Current: true, Spans: []harness.WatchSpan{sent}}}

	switch s.rnd.IntN(8) {
	case 0: // the replay fails
		s.blind = true
		return
	case 1:
		s.blind = true
		e.compacted = max(e.compacted, compactable-s.rnd.Int64N(20))
	}
	s.ev.Replay = &harness.ReplayRecord{From: max(2, e.compacted+1), To: e.revision}
	s.replayed = e.events(s.ev.Replay.From, s.ev.Replay.To)
}
