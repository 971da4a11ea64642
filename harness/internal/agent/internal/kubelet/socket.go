//go:build linux

package kubelet

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"slices"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// Request is what a unit or crictl sends to the kubelet's socket. The zero value only lists the sandboxes.
type Request struct {
	Unit         string        // a unit that counts as running while the connection is open
	Variables    []string      // see flagVariables
	Stop, Remove string        // the ID of a container or a sandbox
	Grace        time.Duration // between SIGTERM and SIGKILL
}

type reply struct {
	Sandboxes json.RawMessage
	Error     string
}

func dial(socket string, request Request) (net.Conn, error) {
	conn, err := net.Dial("unix", socket)
	if err != nil {
		return nil, fmt.Errorf("connect to the container runtime: %w", err)
	}
	if err := json.NewEncoder(conn).Encode(request); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

// Ask sends a request to the kubelet, and returns the resulting sandboxes. If the request stops etcd, Ask waits for the exit.
func Ask(socket string, request Request) (sandboxes []*Sandbox, err error) {
	conn, err := dial(socket, request)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	var r reply
	if err := json.NewDecoder(conn).Decode(&r); err != nil {
		return nil, err
	}
	if r.Error != "" {
		return nil, errors.New(r.Error)
	}
	err = json.Unmarshal(r.Sandboxes, &sandboxes)
	return sandboxes, err
}

// RunUnit tells the kubelet that a unit runs until ctx or the process ends, and copies the unit's log to journal.
func RunUnit(ctx context.Context, socket, name string, journal io.Writer) error {
	request := Request{Unit: name, Variables: flagVariables()}
	conn, err := dial(socket, request)
	for errors.Is(err, fs.ErrNotExist) && wait.For(ctx, settlePoll) == nil { // the agent is not listening yet
		conn, err = dial(socket, request)
	}
	if err != nil {
		return err
	}
	defer conn.Close()
	if _, err := daemon.SdNotify(false, daemon.SdNotifyReady); err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	_, err = io.Copy(journal, conn)
	return err
}

// Serve answers the units and crictl until the listener is closed.
func (k *Kubelet) Serve(ctx context.Context, listener net.Listener) {
	realhost.Serve(listener, func(conn net.Conn) {
		var request Request
		switch {
		case json.NewDecoder(conn).Decode(&request) != nil:
		case slices.Contains(units, request.Unit):
			k.serveUnit(ctx, request, conn)
		default:
			_ = json.NewEncoder(conn).Encode(k.answer(ctx, request)) // crictl may have been killed
		}
	})
}

func (k *Kubelet) serveUnit(ctx context.Context, request Request, unit net.Conn) {
	name := request.Unit
	k.sync(ctx, false)
	_ = k.call(ctx, func() error { k.unitStarted(request, unit); return nil }) // it fails only at shutdown
	_, _ = io.Copy(io.Discard, unit)
	_ = k.call(ctx, func() error {
		if k.node.units[name] == unit {
			delete(k.node.units, name)
		}
		return nil
	})
}

func (k *Kubelet) answer(ctx context.Context, request Request) (r reply) {
	err := k.call(ctx, func() error {
		if k.node.units[containerdUnit] == nil {
			return errors.New("connect to the container runtime: containerd.service is not running")
		}
		k.stopInstance(request.Stop, request.Grace)
		k.removeInstance(request.Remove)
		k.reconcile()
		return nil
	})
	if err == nil && request.Stop != "" {
		k.Settle(ctx)
	}
	if err == nil {
		err = k.call(ctx, func() (err error) { r.Sandboxes, err = json.Marshal(k.sandboxes); return err })
	}
	if err != nil {
		r.Error = err.Error()
	}
	return r
}
