package kubernetes

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// component supervises one program of the control plane. Like a kubelet, it restarts the program whenever it exits, until the
// component is stopped.
type component struct {
	name   string
	dir    string // the directory of the binaries
	logs   string // the directory for logs
	args   func() []string
	parent *agent.Parent
	// onChange is called when a process starts or exits. asked is true if the start or stop was requested.
	onChange func(name string, started, asked bool)
	// broke is called on an internal error, as opposed to a failure of the supervised program.
	broke func(error)

	mu   sync.Mutex
	stop context.CancelFunc // nil while the component is stopped
	over chan struct{}      // closed when supervision has ended
	by   atomic.Int32       // the signal that stops the process
}

// grace is how long a program may take to exit. An API server waits for its watchers first.
const grace = 10 * time.Second

// start starts the component, unless it runs.
func (c *component) start() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stop != nil {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	c.stop = cancel
	c.over = make(chan struct{})
	over := c.over
	go func() {
		defer close(over)
		if err := crew.Caught(func() { c.keep(ctx) }); err != nil {
			c.broke(fmt.Errorf("keep %s running: %w", c.name, err))
		}
	}()
}

// end stops the component with a signal and waits for its process to exit. It reports whether the component had been started.
func (c *component) end(by syscall.Signal) (wanted bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	wanted = c.stop != nil
	if wanted {
		c.by.Store(int32(by))
		c.stop()
		<-c.over
		c.stop = nil
	}
	return wanted
}

// keep runs the program again and again until ctx ends. The first restart comes at once, and from the second on the
// pause doubles from 10 s to 5 min, as a kubelet's does.
func (c *component) keep(ctx context.Context) {
	asked := true
	for pause := time.Duration(0); ctx.Err() == nil; pause = min(max(10*time.Second, 2*pause), 5*time.Minute) {
		err := c.run(ctx, asked)
		if err != nil && ctx.Err() == nil {
			c.note(err)
		}
		c.onChange(c.name, false, ctx.Err() != nil)
		asked = false
		_ = wait.For(ctx, pause)
	}
}

// run runs the program once.
func (c *component) run(ctx context.Context, asked bool) error {
	log, err := c.open()
	if err != nil {
		return err
	}
	defer log.Close()
	cmd := exec.CommandContext(ctx, filepath.Join(c.dir, c.name), c.args()...)
	cmd.Dir = c.logs
	cmd.Stdout = log
	cmd.Stderr = log
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.Signal(c.by.Load())) }
	cmd.WaitDelay = grace
	cmd.SysProcAttr = detachedAttr()
	if err := c.parent.Start(cmd.Start); err != nil {
		return err
	}
	c.onChange(c.name, true, asked)
	return cmd.Wait()
}

func (c *component) open() (*os.File, error) {
	return os.OpenFile(filepath.Join(c.logs, c.name+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
}

// note appends the reason for a process's exit to its log.
func (c *component) note(why error) {
	if log, err := c.open(); err == nil {
		fmt.Fprintf(log, "firedrill: %s exited: %v\n", c.name, why)
		_ = log.Close()
	}
}
