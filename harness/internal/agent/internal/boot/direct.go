//go:build linux

package boot

import (
	"context"
	"fmt"
	"net"
	"os"
	"path"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/handover"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// serveDirect serves realhost.DirectSocket, through which the harness reaches the container without the container engine. If
// listening fails, the harness falls back to docker exec.
func serveDirect() {
	socket := path.Join(realhost.DirectDir, realhost.DirectSocket)
	_ = os.Remove(socket) // left over from the container's previous run
	listener, err := net.Listen("unix", socket)
	if err != nil {
		return
	}
	_ = os.Chmod(socket, 0o666) // the harness may not be root; the directory's mode keeps other users out
	realhost.Serve(listener, func(drill net.Conn) {
		if err := answerDirect(drill.(*net.UnixConn)); err != nil {
			fmt.Fprintln(os.Stderr, "firedrill agent:", err)
		}
	})
}

func answerDirect(drill *net.UnixConn) error {
	var mode string
	if _, err := fmt.Fscanln(drill, &mode); err != nil {
		return fmt.Errorf("read from the direct socket: %w", err)
	}
	switch mode {
	case realhost.ModeEnter:
		return passToAgent(drill)
	case realhost.ModePowerOff:
		return switchOff(requestOff, drill)
	case realhost.ModeErase:
		return switchOff(requestErase, drill)
	}
	return fmt.Errorf("the direct socket has no mode %q", mode)
}

// AgentTimeout is how long a boot may take until the agent listens.
const AgentTimeout = 2 * time.Minute

// passToAgent powers the host on, and hands the connection over to the host's agent.
func passToAgent(drill *net.UnixConn) error {
	root, err := PowerOn()
	if err != nil {
		return nil // Supervise returns the underlying error
	}
	ctx, cancel := context.WithTimeout(context.Background(), AgentTimeout)
	defer cancel()
	var agent *net.UnixConn
	err = wait.Until(ctx, 10*time.Millisecond, "the agent listens", func(context.Context) (bool, string) {
		var refusal error
		agent, refusal = net.DialUnix("unix", nil, &net.UnixAddr{Name: root + realhost.AgentSocket})
		return refusal == nil, fmt.Sprint(refusal)
	})
	if err != nil {
		return err
	}
	defer agent.Close()
	return handover.Pass(agent, drill)
}
