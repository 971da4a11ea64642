//go:build linux

package kubelet

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"path"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

const crictl = realhost.ControlPlaneDir + "/crictl"

// container is one run of etcd under containerd.
type container struct {
	id         string
	pid        int
	pod        string // identity of the Pod in the manifest when the container started
	settings   string
	dataDir    string
	wal        lifecycle.WAL
	closePorts func()
	signalled  bool        // the container was asked to stop
	lastWords  chan string // receives the logged reason for the exit when the log ends
}

func (c *container) runs() bool {
	_, runs := child.StatOf(c.pid)
	return runs
}

// containerStatus is a part of the CRI's ContainerStatus.
type containerStatus struct {
	State, LogPath string
	ExitCode       int
}

func (c *container) status(ctx context.Context) (containerStatus, error) {
	var printed struct{ Status containerStatus }
	text, err := exec.CommandContext(ctx, crictl, "inspect", "--quiet", c.id).Output()
	if err == nil {
		err = json.Unmarshal(text, &printed)
	}
	return printed.Status, err
}

// statusTimeout is how long containerd may take to notice an exit.
const statusTimeout = 5 * time.Second

// exit returns the exit status of a container whose process is gone. The status is unknown if the kubelet has already removed
// the container.
func (c *container) exit() harness.EtcdExit {
	ctx, cancel := context.WithTimeout(context.Background(), statusTimeout)
	defer cancel()
	var status containerStatus
	err := wait.UntilOr(ctx, wait.Often, "containerd has seen the exit", func(ctx context.Context) (_ bool, _ string, err error) {
		status, err = c.status(ctx)
		return status.State == "CONTAINER_EXITED", "", err
	})
	end := lifecycle.UnknownExit
	if err == nil {
		end = lifecycle.ExitOfContainer(status.ExitCode)
	}
	end.Asked = c.signalled
	if !end.Asked && end.Signal == "" {
		select {
		case end.Words = <-c.lastWords:
		case <-ctx.Done():
		}
	}
	return end
}

// followLog copies the container's log until its process has ended. A line of the file has a time, a stream, a tag and the text
// (parseCRILog in k8s.io/cri-client).
func (c *container) followLog(ctx context.Context, to *lifecycle.Log) {
	var last lifecycle.LastWords
	defer func() { c.lastWords <- last.String() }()
	status, err := c.status(ctx)
	if err != nil {
		return
	}
	// --follow=name keeps working when the kubelet rotates the log.
	tail := exec.CommandContext(ctx, "/usr/bin/tail", "--lines=+1", "--follow=name", "--retry", "--sleep-interval=0.2", fmt.Sprint("--pid=", c.pid), path.Base(status.LogPath))
	tail.Dir = path.Dir(status.LogPath) // keeps "etcd" out of the arguments, so that `pgrep -f etcd` does not match tail
	out, err := tail.StdoutPipe()
	if err != nil || tail.Start() != nil {
		return
	}
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if fields := strings.SplitN(lines.Text(), " ", 4); len(fields) == 4 {
			line := []byte(fields[3] + "\n")
			to.Add(line)
			last.Add(line)
		}
	}
	_ = tail.Wait() // the log ends here in any case
}
