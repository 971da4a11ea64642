package realhost

import (
	"io"
	"net"
	"sync"
)

// Serve calls handle for each connection, in a goroutine of its own, and then closes the connection. It returns when the
// listener is closed.
func Serve(listener net.Listener, handle func(net.Conn)) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		go func() {
			defer conn.Close()
			handle(conn)
		}()
	}
}

// Join copies between two connections until both directions have ended, and closes them.
func Join(a, b net.Conn) {
	var both sync.WaitGroup
	both.Go(func() { pass(a, b) })
	pass(b, a)
	both.Wait()
	_ = a.Close()
	_ = b.Close()
}

// halfCloser is a connection that can be closed for writing only.
type halfCloser interface{ CloseWrite() error }

var _, _ halfCloser = (*net.TCPConn)(nil), (*net.UnixConn)(nil)

// pass copies one direction and propagates EOF. A stream of the agent's session needs no CloseWrite, because its Close is a
// half-close.
func pass(to, from net.Conn) {
	_, err := io.Copy(to, from)
	if half, ok := to.(halfCloser); ok && err == nil {
		_ = half.CloseWrite()
		return
	}
	_ = to.Close()
	if err != nil {
		_ = from.Close()
		_, _ = io.Copy(io.Discard, from) // drain the stream, or its sender would block forever
	}
}
