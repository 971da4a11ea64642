package workload

import (
	"io"
	"net"
	"sync"
	"testing"
)

// gate forwards connections to a server, and can make it unreachable without stopping it.
type gate struct {
	listener net.Listener

	mu      sync.Mutex // held while the gate is closed
	clients []net.Conn
}

func startGate(t *testing.T, address string) *gate {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	g := &gate{listener: listener}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go g.forward(client, address)
		}
	}()
	return g
}

func (g *gate) forward(client net.Conn, address string) {
	defer client.Close()
	g.mu.Lock()
	g.clients = append(g.clients, client)
	g.mu.Unlock()
	server, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	go func() {
		defer server.Close()
		_, _ = io.Copy(server, client) // either end may hang up
	}()
	_, _ = io.Copy(client, server)
}

// close breaks all connections, and leaves new ones unanswered until reopen is called.
func (g *gate) close() (reopen func()) {
	g.mu.Lock()
	for _, client := range g.clients {
		client.Close()
	}
	return g.mu.Unlock
}
