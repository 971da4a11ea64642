//go:build linux

package docker

import (
	"context"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
)

// process is one run of etcd.
type process struct {
	pid        int
	container  string             // container ID, or "" if etcd runs directly on the host
	settings   *etcdconfig.Config // nil if the settings are invalid
	dataDir    string
	wal        lifecycle.WAL
	closePorts func()
	signalled  bool // the container was asked to stop

	gone          bool                  // it has exited
	exit          chan harness.EtcdExit // receives the exit status from dockerd
	stopFollowing func()
}

// statusTimeout is how long dockerd may take to report an exit. It reports none if the container outlasts its etcd.
const statusTimeout = 5 * time.Second

// follow copies the process's log in the background, and then sends the exit status to p.exit.
func (p *process) follow(ctx context.Context, c container, log *lifecycle.Log) {
	since := time.Now()
	ctx, p.stopFollowing = context.WithCancel(ctx)
	p.exit = make(chan harness.EtcdExit, 1)
	if p.container == "" {
		p.exit <- lifecycle.UnknownExit
		return
	}
	lastWords := make(chan string, 1)
	go func() { lastWords <- c.followLog(ctx, since, log) }()
	go func() {
		exit := lifecycle.UnknownExit
		if code, err := c.awaitExit(ctx, since); err == nil {
			exit = lifecycle.ExitOfContainer(code)
		}
		exit.Words = <-lastWords
		p.exit <- exit
	}()
}
