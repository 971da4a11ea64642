package port

import (
	"net"
	"os"
	"sync/atomic"
)

// This file finds out which local user holds a TCP socket, and restricts a listener to the user of this process.
//
// Every local user can connect to a loopback port, and TCP has no equivalent of SO_PEERCRED. But the client's socket is in
// the same kernel, so sock_diag(7) can report its owner.

// Socket is one end of a TCP connection.
type Socket struct {
	UID   int    // of the user who created it
	Inode uint32 // as in the link "socket:[INODE]" of /proc/PID/fd
}

// CheckOwners returns an error if the kernel does not report the owners of sockets, as without the module tcp_diag.
func CheckOwners() error {
	listener, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer listener.Close()

	conn, err := net.Dial("tcp4", listener.Addr().String())
	if err != nil {
		return err
	}
	defer conn.Close()

	_, err = lookupTCP(conn.LocalAddr(), conn.RemoteAddr())
	return err
}

func lookupTCP(local, remote net.Addr) (Socket, error) {
	return LookupSocket(local.(*net.TCPAddr).AddrPort(), remote.(*net.TCPAddr).AddrPort())
}

// Listener accepts only the connections of this process's user and of root, who can read that user's files anyway. It closes
// all others, including those from other machines. If CheckOwners fails, it accepts no connection.
type Listener struct {
	net.Listener
	uid     int
	refused atomic.Int64
}

// Restrict returns a Listener for a listener on an IPv4 address.
func Restrict(listener net.Listener) *Listener {
	return &Listener{Listener: listener, uid: os.Geteuid()}
}

// Accept returns the next connection of an admitted user.
func (l *Listener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if l.admits(conn) {
			return conn, nil
		}
		_ = conn.Close() // nothing was sent on it
	}
}

// Refused returns the number of connections that were closed because another local user had opened them.
func (l *Listener) Refused() int64 { return l.refused.Load() }

func (l *Listener) admits(conn net.Conn) bool {
	client, err := lookupTCP(conn.RemoteAddr(), conn.LocalAddr())
	if err != nil {
		return false
	}
	if client.UID != l.uid && client.UID != 0 {
		l.refused.Add(1)
		return false
	}
	return true
}
