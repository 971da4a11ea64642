//go:build linux

package agent

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness"
)

// etcdProcess is one run of etcd.
type etcdProcess struct {
	*process
	pod   pod
	began time.Time
}

type ending struct {
	of     *etcdProcess
	status syscall.WaitStatus
	err    error
	words  string // what it logged last of why
}

func (s *supervisor) start() {
	began := s.origin(*s.wanted)
	p, err := s.startEtcd(*s.wanted)
	if err != nil {
		s.failures++
		s.wait("etcd cannot be started: "+err.Error(), max(2, s.failures))
		return
	}
	s.running, s.asked = p, false
	s.board.post(func(st *harness.EtcdState) {
		st.PID, st.Paused = p.pid, false
		st.Starts++
	}, &event{Kind: harness.EtcdStarted, Text: fmt.Sprintf("pid %d", p.pid), Start: &began})
}

// origin describes the data and the flags that an etcd is about to be started with.
func (s *supervisor) origin(wanted pod) harness.EtcdStart {
	is := harness.EtcdStart{
		Forced: !slices.Contains([]string{"", "false"}, wanted.flag("force-new-cluster")),
		Joins:  wanted.flag("initial-cluster-state") == "existing", Unasked: s.unasked,
	}
	dir, mounted := wanted.logDir()
	log, err := dataset.ReadLog(dir)
	if !mounted {
		log, err = nil, nil // it is emptied first
	}
	switch {
	case err != nil: // etcd will say what it makes of it
		return is
	case log == nil:
		is.Data = harness.NoData
		return is
	case s.left != nil && *log == *s.left:
		is.Data = harness.OwnData
	default:
		is.Data = harness.OtherData
	}
	is.ClusterID, is.MemberID = log.ClusterID, log.MemberID
	return is
}

func (s *supervisor) startEtcd(wanted pod) (*etcdProcess, error) {
	program, err := lookPath(wanted.argv[0])
	if err != nil {
		return nil, err
	}
	if err := wanted.prepare(); err != nil {
		return nil, err
	}
	// Without a file the log still reaches the session.
	_ = s.log.open()
	in, err := noInput()
	if err != nil {
		return nil, err
	}
	defer in.Close()
	out, theirs, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	args, env := wanted.command()
	closePorts := s.faultable.forward(args, env)
	cmd := &exec.Cmd{Path: program, Args: args, Dir: wanted.dir, Env: append(hostEnv(), env...), Stdin: in, Stdout: theirs, Stderr: theirs}
	p, err := start(s.parent, cmd)
	_ = theirs.Close()
	if err != nil {
		closePorts()
		return nil, errors.Join(err, out.Close())
	}
	run := &etcdProcess{process: p, pod: wanted, began: time.Now()}
	go func() {
		end := s.follow(run, out)
		closePorts()
		s.ended <- end
	}()
	return run, nil
}

// follow takes a run's log to its end and returns how it ended.
func (s *supervisor) follow(run *etcdProcess, out *os.File) ending {
	logged := make(chan struct{})
	var words string
	go func() {
		defer close(logged)
		words = s.log.consume(out)
	}()
	status, err := run.wait()
	linger := time.NewTimer(outputLinger)
	defer linger.Stop()
	select {
	case <-logged:
	case <-linger.C: // something that left the process group holds the stream open
	}
	_ = out.Close()
	<-logged
	return ending{of: run, status: status, err: err, words: words}
}

func (s *supervisor) onEnd(end ending) {
	s.grace.Stop()
	exit := &harness.EtcdExit{Code: end.status.ExitStatus(), Asked: s.asked}
	switch {
	case end.status.Signaled():
		exit.Signal = end.status.Signal().String()
	case !exit.Asked:
		exit.Words = end.words
	}
	text := exit.String()
	if end.err != nil {
		text = end.err.Error()
	}
	s.running = nil
	dir, _ := end.of.pod.logDir()
	s.left, _ = dataset.ReadLog(dir)
	s.board.post(func(st *harness.EtcdState) {
		st.PID, st.Paused, st.LastExit = 0, false, exit
		st.Exits++
	}, &event{Kind: harness.EtcdExited, Exit: exit, Text: text})

	switch {
	case s.wanted == nil:
	case exit.Asked:
		s.failures, s.unasked = 0, false
	default:
		s.unasked = true
		if time.Since(end.of.began) >= s.opt.BackOff.Reset {
			s.failures = 0
		}
		s.failures++
		if s.failures > 1 {
			s.wait(text, s.failures)
			return
		}
	}
	s.asked = false
	s.reconcile()
}
