//go:build linux

package shim

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/unixsocket"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// Report is the JSON message that the shim sends to the agent before etcd starts, and also the agent's response. The
// ExecStopPost hook sends an empty Report.
type Report struct {
	PID       int
	Args, Env []string
	Dir       string
}

// agentTimeout is how long a shim waits for an agent that is about to listen.
const agentTimeout = 10 * time.Second

// send sends r to the agent, and overwrites r with the response. It waits for the agent to listen only if the hook is
// installed, which is not the case where a kubelet runs etcd.
func (r *Report) send() error {
	ctx, cancel := context.WithTimeout(context.Background(), agentTimeout)
	defer cancel()
	var conn *os.File
	err := wait.UntilOr(ctx, wait.Often, "the agent listens", func(context.Context) (_ bool, _ string, err error) {
		conn, err = unixsocket.Dial(Socket)
		if isEarly(err) && hasHook() {
			return false, err.Error(), nil
		}
		return err == nil, "", err
	})
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := json.NewEncoder(conn).Encode(r); err != nil {
		return err
	}
	return json.NewDecoder(conn).Decode(r)
}

// isEarly reports whether a dial error may mean that the agent is still setting up its socket.
func isEarly(err error) bool {
	return errors.Is(err, syscall.ENOENT) || errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, syscall.EACCES)
}
