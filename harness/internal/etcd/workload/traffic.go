package workload

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

const (
	// opTimeout bounds every operation except probes. It is longer than an election at default timings (1–2 s at
	// worst), so that writes do not become Unknown by a mere change of leader.
	opTimeout = 2 * time.Second
	// pollInterval is the polling interval, and therefore the precision of Serving and of the Await methods.
	pollInterval = 10 * time.Millisecond
)

// Ledger is the operation log, which records the responses to clients. Drills use *ledger.Writer. Both methods are called
// concurrently.
type Ledger interface {
	Append(harness.Operation) (id uint64, err error)
	Saw(harness.WatchEvent) error
}

// Config is what traffic needs. Every field but TLS, ProbeEvery, Serving and Ended is required.
type Config struct {
	Seed      int64
	Prefix    string // the prefix of every key, ending in "/"; nothing else may write under it
	Traffic   harness.Traffic
	Clock     func() time.Duration // offset from the drill's start
	Ledger    Ledger
	Endpoints []string    // host:port
	TLS       *tls.Config // nil means plain text
	// ProbeEvery is the time between two probes, and so the resolution of the measured outage.
	ProbeEvery time.Duration
	// Serving is called when service is lost (at: the last acknowledgement before the gap) and when it is back (at: the
	// first after it), one call at a time, in order. It must not call Traffic.
	Serving func(at time.Duration, serving bool)
	// Ended is called for each operation after it was recorded, concurrently. The client waits for its return. It must
	// not call Traffic.
	Ended func(harness.Operation)
}

func (c Config) validate() error {
	var errs []error
	say := func(bad bool, format string, args ...any) {
		if bad {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	say(c.Traffic.Writers < 1, "%d writers: at least one is needed", c.Traffic.Writers)
	say(c.Traffic.Rate < 1, "%d writes per second: at least one is needed", c.Traffic.Rate)
	say(c.Traffic.Leases < 0, "%d leases: the number cannot be negative", c.Traffic.Leases)
	say(c.Traffic.ValueSize < MinValueSize, "values of %d bytes: unique values require at least %d bytes", c.Traffic.ValueSize, MinValueSize)
	say(len(c.Prefix) < 2 || c.Prefix[len(c.Prefix)-1] != '/', "prefix %q: it must end in a slash and have at least two characters", c.Prefix)
	say(len(c.Endpoints) == 0, "no endpoint")
	say(c.Clock == nil || c.Ledger == nil, "a clock and an operation log are required")
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("start traffic: %w", err)
	}
	return nil
}

// Traffic is the running clients of one drill. Its methods may be called concurrently; Stop ends it.
type Traffic struct {
	cfg     Config
	pace    *rate.Limiter // shared by the writers
	began   time.Time     // when the probes began
	service *service
	recent  recent
	watcher *watcher
	caches  []*cache
	tally   tally
	writers []*writer
	leases  []*lease

	issue     context.Context // ends when nothing new may be sent
	stopIssue context.CancelFunc
	hard      context.Context // cancelled to abort the requests in flight
	cut       context.CancelFunc
	issuers   sync.WaitGroup // everything that sends operations
	keepers   sync.WaitGroup // all other goroutines: watchers, caches, outage detection, closing of old clients

	stop    sync.Once
	stopped harness.WatcherRecord
	stopErr error

	// mu orders the start of each operation against NextGeneration and Announce. An operation takes its timestamp under the
	// read lock, so an operation with the old keys or endpoints is always timestamped before the change.
	mu    sync.RWMutex
	gen   int
	link  *link
	stock *clientv3.Client
	tail  int64 // greatest revision acknowledged in this generation
	// members has a watcher for each etcd process so far.
	members []*memberWatcher

	failOnce sync.Once
	failed   chan struct{} // closed when the operation log refused a record, or a client panicked
	failure  error
}

// Start starts all clients. ctx bounds the start alone: traffic runs until Stop.
func Start(ctx context.Context, cfg Config) (*Traffic, error) {
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	cfg.ProbeEvery = cmp.Or(cfg.ProbeEvery, defaultProbeEvery)
	if cfg.Serving == nil {
		cfg.Serving = func(time.Duration, bool) {}
	}
	if cfg.Ended == nil {
		cfg.Ended = func(harness.Operation) {}
	}
	forever := context.WithoutCancel(ctx)
	t := &Traffic{
		cfg: cfg,
		// With a burst of one, writers do not catch up on the writes that they missed during an outage.
		pace:    rate.NewLimiter(rate.Limit(cfg.Traffic.Rate), 1),
		service: newService(cfg.Serving),
		failed:  make(chan struct{}),
	}
	var err error
	if t.link, err = dial(cfg.Endpoints, cfg.TLS, 0); err != nil {
		return nil, err
	}
	if t.stock, err = client.NewStock(cfg.Endpoints, cfg.TLS); err != nil {
		return nil, errors.Join(err, t.link.client.Close())
	}
	t.issue, t.stopIssue = context.WithCancel(forever)
	t.hard, t.cut = context.WithCancel(forever)
	t.watcher = newWatcher(t)
	for _, name := range cacheNames {
		t.caches = append(t.caches, newCache(t, name))
	}
	for i := range cfg.Traffic.Writers {
		t.writers = append(t.writers, newWriter(t, i))
	}
	t.leases = newLeases(t)
	t.run()
	return t, nil
}

func (t *Traffic) run() {
	t.began = time.Now()
	t.start(&t.keepers, func() { t.service.watch(t.hard, t.cfg.Clock) })
	t.start(&t.keepers, func() { t.watcher.run(t.hard) })
	for _, c := range t.caches {
		t.start(&t.keepers, func() { c.run(t.hard) })
	}
	for _, w := range t.writers {
		t.start(&t.issuers, func() { w.run(t.issue) })
	}
	for _, l := range t.leases {
		t.start(&t.issuers, func() { l.run(t.issue) })
	}
	for i := range readers {
		t.start(&t.issuers, func() { t.runReader(t.issue, i) })
	}
	t.start(&t.issuers, func() { t.runStock(t.issue) })
	t.start(&t.issuers, func() { t.probe(t.issue) })
	if t.cfg.Traffic.Maintenance > 0 {
		t.start(&t.issuers, func() { t.runMaintenance(t.issue) })
	}
}

// start runs a function in a goroutine. A panic in it is an internal error.
func (t *Traffic) start(among *sync.WaitGroup, do func()) {
	among.Go(func() {
		if err := crew.Caught(do); err != nil {
			t.fail(fmt.Errorf("a client panicked: %w", err))
		}
	})
}

// NextGeneration makes writers, probes and the client with default settings use new keys only. Operations in flight still have
// the old ones.
func (t *Traffic) NextGeneration() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.gen++
	t.tail = 0
}

// LeaseIDs returns the IDs of all leases, granted or not.
func (t *Traffic) LeaseIDs() []int64 {
	ids := make([]int64, 0, len(t.leases))
	for _, l := range t.leases {
		ids = append(ids, l.id)
	}
	return ids
}

// Unrenewed reports whether this is the lease that is never renewed.
func (t *Traffic) Unrenewed(id int64) bool {
	return slices.ContainsFunc(t.leases, func(l *lease) bool { return l.id == id && l.idle })
}

// call is an operation that has begun.
type call struct {
	gen  int
	at   time.Duration
	link *link
	sent *atomic.Int64 // the time of the latest attempt to send the request
}

// within returns the context of the request.
func (t *Traffic) within(c call, limit time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(client.Sending(t.hard, func() { c.sent.Store(int64(t.cfg.Clock())) }), limit)
}

// begin starts an operation on the current link, and records its start time. The caller must call release on the result.
func (t *Traffic) begin() call {
	t.mu.RLock()
	defer t.mu.RUnlock()
	t.link.inFlight.Add(1)
	return call{gen: t.gen, at: t.cfg.Clock(), link: t.link, sent: &atomic.Int64{}}
}

// answer is what etcd or the client library returned.
type answer struct {
	header    *pb.ResponseHeader // nil with an error
	effective bool
	err       error
}

// record completes an operation by its answer and writes it to the operation log.
func (t *Traffic) record(c call, op harness.Operation, a answer) harness.Operation {
	op.Call = c.at
	op.Return = t.cfg.Clock()
	op.Epoch = c.link.epoch
	op.Outcome = outcome(a.err)
	if op.Outcome == harness.Acked {
		op.Sent = time.Duration(c.sent.Load())
		op.Effective = a.effective
		op.Revision = a.header.Revision
		op.ClusterID = a.header.ClusterId
		op.MemberID = a.header.MemberId
		op.Term = a.header.RaftTerm
		t.advance(c.gen, op)
		t.recent.add(op)
	} else {
		op.Error = a.err.Error()
	}
	if _, err := t.cfg.Ledger.Append(op); err != nil {
		t.fail(fmt.Errorf("record the response to %s: %w", op.Client, err))
	}
	t.tally.count(op)
	t.cfg.Ended(op)
	return op
}

func (t *Traffic) advance(gen int, op harness.Operation) {
	if !op.Effective {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if gen == t.gen {
		t.tail = max(t.tail, op.Revision)
	}
}

// fail records an internal error. The traffic continues until Stop, but Stop and the Await methods return the error.
func (t *Traffic) fail(err error) {
	t.failOnce.Do(func() {
		t.failure = err
		close(t.failed)
	})
}

// broken returns the error noted by fail, nil if there is none.
func (t *Traffic) broken() error {
	select {
	case <-t.failed:
		return t.failure
	default:
		return nil
	}
}

// next waits for the next tick. It returns false if ctx ended.
func next(ctx context.Context, tick *time.Ticker) bool {
	select {
	case <-ctx.Done():
	case <-tick.C:
	}
	return ctx.Err() == nil
}

// await waits until a condition holds. It returns early if the harness failed.
func (t *Traffic) await(ctx context.Context, what string, look func() (ok bool, seen string)) error {
	return wait.UntilOr(ctx, pollInterval, what, func(context.Context) (bool, string, error) {
		if err := t.broken(); err != nil {
			return false, "", err
		}
		ok, seen := look()
		return ok, seen, nil
	})
}
