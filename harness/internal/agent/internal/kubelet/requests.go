//go:build linux

package kubelet

import (
	"context"
	"errors"
	"io"
	"syscall"
)

// BeginWrite announces a request that may write manifests. The caller must then call end, which returns once the manifests are
// applied, meaning that etcd was started or sent SIGTERM as needed. BeginWrite waits until booting has finished, so that a new
// manifest is not mistaken for one that existed at boot.
func (k *Kubelet) BeginWrite(ctx context.Context) (end func(), err error) {
	select {
	case <-k.booted:
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	k.writers.Add(1)
	return func() { k.sync(ctx, k.writers.Add(-1) == 0) }, nil
}

// sync returns when the current manifests are applied. settled says that nobody is writing them.
func (k *Kubelet) sync(ctx context.Context, settled bool) {
	request := syncRequest{settled: settled, done: make(chan struct{})}
	select {
	case k.syncs <- request:
		<-request.done
	case <-k.stopped:
	case <-ctx.Done():
	}
}

// Settle returns when the current manifests are applied, and an etcd that was sent SIGTERM has exited.
func (k *Kubelet) Settle(ctx context.Context) {
	k.sync(ctx, false)
	for {
		_, changed := k.History.Latest()
		stopping := false
		if k.call(ctx, func() error { stopping = k.running != nil && k.stopping; return nil }) != nil || !stopping {
			return
		}
		select {
		case <-changed:
		case <-k.stopped:
		case <-ctx.Done():
			return
		}
	}
}

// Signal sends etcd a signal. After SIGSTOP and SIGCONT it waits until the signal has taken effect.
func (k *Kubelet) Signal(ctx context.Context, sig syscall.Signal) error {
	var pid int
	err := k.call(ctx, func() error {
		if k.running == nil {
			return errors.New("etcd is not running")
		}
		pid = k.running.PID
		return k.running.Signal(sig)
	})
	if err != nil {
		return err
	}
	return k.History.AwaitSignal(ctx, pid, sig)
}

// call calls do in the goroutine of Run, and returns its error.
func (k *Kubelet) call(ctx context.Context, do func() error) error {
	result := make(chan error, 1)
	select {
	case k.calls <- func() { result <- do() }:
		return <-result
	case <-k.stopped:
		return errors.New("the agent is stopping")
	case <-ctx.Done():
		return ctx.Err()
	}
}

// StreamLog writes etcd's log, until ctx ends or a write fails.
func (k *Kubelet) StreamLog(ctx context.Context, w io.Writer) { k.log.Stream(ctx, w) }
