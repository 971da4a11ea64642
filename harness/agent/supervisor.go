//go:build linux

package agent

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path"
	"slices"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness"
)

// manifestPoll is how often the manifests are looked at, and settlePoll how soon those that
// changed are looked at again. To ask for a file's stamp is cheap, and unlike a file system's
// notifications it also sees a directory that is moved away and put back.
const (
	manifestPoll = 100 * time.Millisecond
	settlePoll   = 20 * time.Millisecond
)

// supervisor is to etcd what a kubelet is to a static pod. All its fields
// belong to the goroutine in run.
type supervisor struct {
	opt       ServeOptions
	board     *board
	log       *etcdLog
	parent    *Parent
	faultable *faultable

	dir   string        // of manifests
	looks chan look     // asks for a look at the manifest now
	acts  chan act      // asks for the process, to signal it
	up    chan struct{} // closed when it has seen what the host came up with
	over  chan struct{} // closed when run has returned

	tick    *time.Timer    // until the next look at the manifests
	read    stamps         // of the manifests when they were last read
	seen    []manifestFile // the manifests that were acted upon
	pending []manifestFile // changed manifests that are looked at once more before they are believed; nil: none are
	waiting []look         // for that to be decided
	wanted  *pod           // nil: etcd is not to run
	listing *time.Timer    // runs while etcd runs on although its manifest is invalid

	running *etcdProcess
	ended   chan ending
	asked   bool // the running process was told to stop
	grace   *time.Timer
	booting bool         // the host is coming up
	left    *dataset.Log // as the last etcd left it, or the agent found it

	failures int         // ends in a row that nobody asked for
	unasked  bool        // the next start is nobody's order
	backOff  *time.Timer // runs while the next start has to wait
	resting  bool        // it does
}

// look asks for a look at the manifest. settled: nobody is writing it.
type look struct {
	settled bool
	done    chan struct{} // closed when it was acted upon
}

// act is called in the supervisor's goroutine, with the running process or nil.
type act func(*etcdProcess)

func newSupervisor(opt ServeOptions, b *board, l *etcdLog, p *Parent) *supervisor {
	return &supervisor{
		opt: opt, board: b, log: l, parent: p, faultable: newFaultable(p), dir: path.Dir(harness.ManifestPath),
		looks: make(chan look), acts: make(chan act), ended: make(chan ending), up: make(chan struct{}), over: make(chan struct{}),
		tick: stoppedTimer(), grace: stoppedTimer(), backOff: stoppedTimer(), listing: stoppedTimer(),
	}
}

func stoppedTimer() *time.Timer {
	t := time.NewTimer(time.Hour)
	t.Stop()
	return t
}

// run supervises etcd until ctx ends, then stops it as the removal of the
// manifest would, at once if power ends too.
func (s *supervisor) run(ctx, power context.Context) {
	defer close(s.over)
	children := make(chan os.Signal, 1)
	signal.Notify(children, syscall.SIGCHLD)
	defer signal.Stop(children)
	defer s.tick.Stop()
	defer s.backOff.Stop()
	defer s.grace.Stop()
	defer s.listing.Stop()

	select {
	case <-s.faultable.ready:
		s.firstLook()
	case <-ctx.Done():
	case <-power.Done():
	}
	close(s.up)
	live, powered := ctx.Done(), power.Done()
	ticks := s.tick.C
	for {
		select {
		case <-ticks:
			s.look(false)
		case l := <-s.looks:
			s.waiting = append(s.waiting, l)
			if ticks != nil {
				s.look(l.settled)
			}
		case do := <-s.acts:
			do(s.running)
		case <-children:
			s.observePause()
		case end := <-s.ended:
			s.onEnd(end)
		case <-s.backOff.C:
			s.resting = false
			s.reconcile()
		case <-s.listing.C:
			s.wanted = nil
			s.reconcile()
		case <-s.grace.C:
			if s.running != nil {
				s.running.kill()
			}
		case <-live:
			live, ticks = nil, nil
			s.wanted = nil
			s.reconcile()
		case <-powered:
			powered, live, ticks = nil, nil, nil
			s.wanted = nil
			if s.running != nil {
				s.running.kill()
			}
		}
		if s.pending == nil || ticks == nil {
			for _, l := range s.waiting {
				close(l.done)
			}
			s.waiting = nil
		}
		if ticks == nil && s.running == nil {
			return
		}
	}
}

// etcdManifest is the file that etcd's manifest is in, unless somebody puts it into another.
var etcdManifest = path.Base(harness.ManifestPath)

// firstLook looks at the manifests and the data of a host that has just been powered on.
// Nobody can have touched them since it was powered off.
func (s *supervisor) firstLook() {
	dir := harness.DataDir + "/member/wal"
	if found := declaredBy(manifestFiles(s.dir)).pod; found != nil {
		dir, _ = found.logDir()
	}
	s.left, _ = dataset.ReadLog(dir)
	s.booting = true
	s.look(true)
	s.booting = false
}

// look looks at the manifests. Unless it is settled that nobody is writing them,
// changed ones are believed when they are found the same twice: between the
// truncation and the write of `cat > etcd.yaml`, half a manifest can be a valid
// one with fewer flags.
func (s *supervisor) look(settled bool) {
	defer func() {
		if s.pending != nil {
			s.tick.Reset(settlePoll)
		} else {
			s.tick.Reset(manifestPoll)
		}
	}()
	if !settled && s.pending == nil && s.read.same() {
		return
	}
	s.read = stampsOf(s.dir)
	files := manifestFiles(s.dir)
	switch {
	case sameFiles(files, s.seen):
		s.pending = nil
		return
	case len(files) > 0 && !settled && (s.pending == nil || !sameFiles(files, s.pending)):
		s.pending = files
		return
	}
	s.pending, s.seen = nil, files
	s.believe(declaredBy(files))
	s.reconcile()
}

func sameFiles(a, b []manifestFile) bool {
	return slices.EqualFunc(a, b, func(a, b manifestFile) bool {
		return a.name == b.name && bytes.Equal(a.text, b.text) && fmt.Sprint(a.err) == fmt.Sprint(b.err)
	})
}

// believe acts upon what the manifests say. One that is invalid changes nothing until the kubelet
// lists the directory again; then its etcd is ended.
func (s *supervisor) believe(now declared) {
	s.listing.Stop()
	switch {
	case now.pod != nil && (s.wanted == nil || s.wanted.identity != now.pod.identity):
		s.wanted, s.failures, s.unasked = now.pod, 0, s.booting
		s.forgetBackOff()
	case now.pod == nil && now.invalid && s.wanted != nil:
		s.listing.Reset(s.opt.Listing)
	case now.pod == nil:
		s.wanted = nil
	}
	var told *event
	if now.problem != "" {
		told = &event{Kind: harness.ManifestBad, Text: s.dir + "/" + now.problem}
	}
	s.board.post(func(st *harness.EtcdState) { st.Manifest, st.Problem = now.pod != nil || now.invalid, now.problem }, told)
}

// reconcile brings what runs nearer to what is wanted.
func (s *supervisor) reconcile() {
	switch {
	case s.wanted == nil && s.running == nil:
		s.forgetBackOff()
	case s.running != nil && (s.wanted == nil || s.wanted.identity != s.running.pod.identity):
		if !s.asked {
			s.asked = true
			_ = s.running.signal(syscall.SIGTERM) // it may just have ended; then its ending is on its way
			s.grace.Reset(s.opt.Grace)
		}
	case s.running == nil && !s.resting:
		s.start()
	}
}

// wait puts the next start off; n counts the failures in a row, from 2.
func (s *supervisor) wait(why string, n int) {
	delay := s.opt.BackOff.delay(n)
	s.resting = true
	s.backOff.Reset(delay)
	s.board.post(nil, &event{Kind: harness.EtcdBackOff, Text: fmt.Sprintf("%s; the next start is in %v", why, delay)})
}

func (s *supervisor) forgetBackOff() {
	s.resting = false
	s.backOff.Stop()
}

func (s *supervisor) observePause() {
	if s.running == nil {
		return
	}
	if paused, ok := s.running.pauses(); ok {
		s.board.post(func(st *harness.EtcdState) { st.Paused = paused }, nil)
	}
}

// lookNow returns when the manifest as it is now was acted upon: etcd was
// started, or told to stop. settled says that nobody is writing it.
func (s *supervisor) lookNow(ctx context.Context, settled bool) {
	l := look{settled: settled, done: make(chan struct{})}
	select {
	case s.looks <- l:
		<-l.done
	case <-s.over:
	case <-ctx.Done():
	}
}

// lookThrough returns when the manifest as it is now was acted upon, and an etcd that was told to stop has ended.
func (s *supervisor) lookThrough(ctx context.Context) {
	s.lookNow(ctx, false)
	stopping := make(chan bool, 1)
	for {
		_, changed := s.board.latest()
		select {
		case s.acts <- func(running *etcdProcess) { stopping <- running != nil && s.asked }:
		case <-s.over:
			return
		}
		if !<-stopping {
			return
		}
		select {
		case <-changed:
		case <-s.over:
			return
		case <-ctx.Done():
			return
		}
	}
}

// signal sends etcd a signal. A pause or its end has taken effect when it returns.
func (s *supervisor) signal(ctx context.Context, sig syscall.Signal) error {
	type result struct {
		pid int
		err error
	}
	sent := make(chan result, 1)
	do := func(p *etcdProcess) {
		if p == nil {
			sent <- result{err: errors.New("etcd is not running")}
			return
		}
		sent <- result{pid: p.pid, err: p.signal(sig)}
	}
	select {
	case s.acts <- do:
	case <-s.over:
		return errors.New("the agent is stopping")
	case <-ctx.Done():
		return ctx.Err()
	}
	r := <-sent
	if r.err != nil || (sig != syscall.SIGSTOP && sig != syscall.SIGCONT) {
		return r.err
	}
	for {
		n, changed := s.board.latest()
		if n.State.PID != r.pid {
			return fmt.Errorf("etcd ended meanwhile: %s", n.State)
		}
		if n.State.Paused == (sig == syscall.SIGSTOP) {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return fmt.Errorf("etcd is still %s: %w", n.State, ctx.Err())
		}
	}
}
