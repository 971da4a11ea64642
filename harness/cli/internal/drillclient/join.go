package drillclient

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
)

// attendance is a player's connection to a game day: a Join call that stays open while the player's shell runs. When either the
// call or the shell ends, the other is stopped.
type attendance struct {
	kit    operator.Kit
	ctx    context.Context // the shell's context; cancelled with bastion.ErrGone when the call ends
	hangUp context.CancelFunc
	ended  chan struct{}

	// The result of the call, which may be read after leave.
	whyOver strings.Builder // why the game day ended; empty if it is still running
	code    int
	err     error
}

// join joins a game day. If ok is false, the call has ended and its result says why. Otherwise the caller must call leave.
func join(ctx context.Context, socket string, call bastion.Call) (a *attendance, ok bool) {
	calling, hangUp := context.WithCancel(ctx)
	shellCtx, endShell := context.WithCancelCause(ctx)
	a = &attendance{ctx: shellCtx, hangUp: hangUp, ended: make(chan struct{})}
	printed, to := io.Pipe()
	go func() {
		defer close(a.ended)
		a.code, a.err = bastion.Do(calling, socket, call, harness.Streams{Out: to, Err: &a.whyOver})
		_ = to.Close()
		endShell(bastion.ErrGone)
	}()

	line, err := bufio.NewReader(printed).ReadBytes('\n')
	_ = printed.Close()
	if err != nil || json.Unmarshal(line, &a.kit) != nil {
		a.leave()
		return a, false
	}
	return a, true
}

// leave ends the call, and waits for its result.
func (a *attendance) leave() {
	a.hangUp()
	<-a.ended
}
