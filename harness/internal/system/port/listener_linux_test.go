package port

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

const (
	owner    = 4001
	stranger = 4002
)

// dialAs connects with a socket of this user, and sends a message.
func dialAs(t *testing.T, uid int, to net.Addr, message string) net.Conn {
	t.Helper()
	dialer := net.Dialer{Control: func(_, _ string, raw syscall.RawConn) error {
		var chownErr error
		err := raw.Control(func(fd uintptr) { chownErr = unix.Fchown(int(fd), uid, -1) })
		return errors.Join(err, chownErr)
	}}
	conn, err := dialer.DialContext(context.Background(), "tcp4", to.String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })

	if _, err := io.WriteString(conn, message); err != nil {
		t.Fatal(err)
	}
	return conn
}

func TestRestrictedListenerAcceptsOnlyItsUserAndRoot(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give a socket to another user: run the tests as root")
	}
	if err := CheckOwners(); err != nil {
		t.Skip(err)
	}
	plain, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer plain.Close()

	refused := dialAs(t, stranger, plain.Addr(), "a stranger")
	// A write needs no answer, so a client could close its socket before the listener looks at it.
	closed := dialAs(t, stranger, plain.Addr(), "a stranger who has left")
	if err := closed.Close(); err != nil {
		t.Fatal(err)
	}
	dialAs(t, owner, plain.Addr(), "the owner")
	dialAs(t, 0, plain.Addr(), "root")

	listener := &Listener{Listener: plain, uid: owner}
	for _, want := range []string{"the owner", "root"} {
		conn, err := listener.Accept()
		if err != nil {
			t.Fatal(err)
		}
		message := make([]byte, 64)
		n, err := conn.Read(message)
		_ = conn.Close()
		if got := string(message[:n]); err != nil || got != want {
			t.Fatalf("accepted the connection of %q (error: %v), want that of %q", got, err, want)
		}
	}

	if got := listener.Refused(); got != 1 {
		t.Errorf("counted %d connections of other users, want 1", got)
	}
	if n, err := refused.Read(make([]byte, 1)); err == nil {
		t.Errorf("the stranger read %d bytes, want a closed connection", n)
	}
}
