package agent

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// This file implements the load balancer in front of the API servers on a drill's Kubernetes nodes.

const (
	checkPeriod  = time.Second
	checkTimeout = 3 * time.Second
	dialTimeout  = time.Second
)

// backend is an API server.
type backend struct {
	address string
	ready   atomic.Bool
	clients sync.Map // the set of net.Conns being proxied to this server
}

// balance proxies each connection to the first ready server or, failing that, to the first server that accepts it. As long as
// some server is ready, connections to unready servers are closed. balance returns when ctx is done.
func balance(ctx context.Context, listener net.Listener, servers []string) {
	defer context.AfterFunc(ctx, func() { _ = listener.Close() })()
	backends, checks := startChecks(ctx, servers)
	defer checks.Wait()
	proxy(listener, backends)
}

// balanceWhileReady is like balance, but listens only while a server is ready.
func balanceWhileReady(ctx context.Context, address string, servers []string) {
	backends, checks := startChecks(ctx, servers)
	defer checks.Wait()
	wait.Repeat(ctx, wait.Often, func(ctx context.Context) {
		if !anyReady(backends) {
			return
		}
		listener, err := net.Listen("tcp4", address)
		if err != nil {
			return // the next round tries again
		}
		defer listener.Close()

		go proxy(listener, backends)
		_ = wait.Until(ctx, wait.Often, "no server is ready", func(context.Context) (bool, string) { return !anyReady(backends), "" })
	})
}

// startChecks returns a backend for each server. Their health checks run until ctx is done.
func startChecks(ctx context.Context, servers []string) (backends []*backend, checks *sync.WaitGroup) {
	for _, address := range servers {
		backends = append(backends, &backend{address: address})
	}
	checks = &sync.WaitGroup{}
	for _, b := range backends {
		checks.Go(func() { b.check(ctx, backends) })
	}
	return backends, checks
}

// proxy returns when the listener is closed.
func proxy(listener net.Listener, backends []*backend) {
	realhost.Serve(listener, func(client net.Conn) {
		for _, ready := range []bool{true, false} {
			for _, b := range backends {
				if b.isReady() == ready && b.serve(client) {
					return
				}
			}
		}
	})
}

func (b *backend) isReady() bool { return b.ready.Load() }

func anyReady(backends []*backend) bool { return slices.ContainsFunc(backends, (*backend).isReady) }

// serve proxies client to the server until the connection closes. It returns false if it cannot connect.
func (b *backend) serve(client net.Conn) bool {
	server, err := net.DialTimeout("tcp4", b.address, dialTimeout)
	if err != nil {
		return false
	}
	b.clients.Store(client, nil)
	defer b.clients.Delete(client)
	realhost.Join(client, server)
	return true
}

// check polls /readyz until ctx is done.
func (b *backend) check(ctx context.Context, all []*backend) {
	// Skipping verification is safe: this request carries no secret, and proxied clients verify the certificate themselves.
	asker := &http.Client{Timeout: checkTimeout, Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	defer asker.CloseIdleConnections()
	wait.Repeat(ctx, checkPeriod, func(context.Context) {
		response, err := asker.Get("https://" + b.address + "/readyz")
		if err == nil {
			_, _ = io.Copy(io.Discard, response.Body) // so that the connection is used again
			_ = response.Body.Close()
		}
		// With --anonymous-auth=false the server returns 401 regardless of its state, so treat that as ready.
		b.ready.Store(err == nil && (response.StatusCode == http.StatusOK || response.StatusCode == http.StatusUnauthorized))
		if !b.isReady() && anyReady(all) {
			for client := range b.clients.Range {
				_ = client.(net.Conn).Close()
			}
		}
	})
}
