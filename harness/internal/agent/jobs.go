//go:build linux

package agent

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// jobs are the background processes that commands left running. As on any host, they run until they end or the power is cut.
type jobs struct {
	agent *Agent
	mu    sync.Mutex
	left  []string // the commands that left them
}

// maxCommand is how many characters of a command are reported.
const maxCommand = 200

// keep tracks the background jobs that a command left running. done is closed when they have exited, and end stops them. They
// are reported as running until etcd's state reflects their effects.
func (j *jobs) keep(command string, done <-chan struct{}, end func()) {
	command = words.Clip(command, maxCommand)
	j.change(func() { j.left = append(j.left, command) })
	stop := context.AfterFunc(j.agent.power, end)
	j.agent.work.Go(func() {
		<-done
		stop()
		end()
		j.agent.supervisor.Settle(j.agent.power)
		j.change(func() { j.left = slices.Delete(j.left, slices.Index(j.left, command), slices.Index(j.left, command)+1) })
	})
}

func (j *jobs) change(how func()) {
	j.mu.Lock()
	defer j.mu.Unlock()
	how()
	left := strings.Join(j.left, "; ")
	j.agent.history.Record(func(st *harness.EtcdState) { st.LeftRunning = left }, nil)
}
