package agent

import (
	"runtime"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// Parent is a dedicated OS thread for starting child processes that must die with this process. The kernel sends the
// parent-death signal when the forking thread exits, not the process. The Go runtime may terminate other threads, so a child
// forked from an arbitrary thread could be killed early. Closing a Parent ends its thread, so close it last.
type Parent struct {
	jobs chan func()
	done chan struct{}
}

// NewParent starts the thread. The caller must call Close.
func NewParent() *Parent {
	p := &Parent{jobs: make(chan func()), done: make(chan struct{})}
	go func() {
		defer close(p.done)
		runtime.LockOSThread() // never unlocked: the thread must end with this goroutine, not be reused
		for job := range p.jobs {
			job()
		}
	}()
	return p
}

// Start calls start, which starts a process, on the Parent's thread. A panic is returned as an error.
func (p *Parent) Start(start func() error) error {
	ended := make(chan error)
	p.jobs <- func() { ended <- crew.Surely(start) }
	return <-ended
}

// Close ends the thread, which kills every process that it started. The exception is a Parent that runs on the main thread,
// which the Go runtime parks instead of terminating.
func (p *Parent) Close() {
	close(p.jobs)
	<-p.done
}
