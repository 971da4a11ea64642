package socketowner

import (
	"net"
	"os"
)

// Socket is one end of a TCP connection.
type Socket struct {
	UID   int    // of the user who created it
	Inode uint32 // as in the link "socket:[INODE]" of /proc/PID/fd
}

// Check returns an error if the kernel does not report the owners of sockets, as without the module tcp_diag.
func Check() error {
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
	return Lookup(local.(*net.TCPAddr).AddrPort(), remote.(*net.TCPAddr).AddrPort())
}

// Restrict returns a listener that accepts only the connections of this process's user and of root, who can read that
// user's files anyway. It closes all others, including those from other machines. The listener must be on an IPv4 address.
// If Check fails, the result accepts no connection.
func Restrict(listener net.Listener) net.Listener {
	return restricted{Listener: listener, uid: os.Geteuid()}
}

type restricted struct {
	net.Listener
	uid int
}

func (r restricted) Accept() (net.Conn, error) {
	for {
		conn, err := r.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if r.admits(conn) {
			return conn, nil
		}
		_ = conn.Close() // nothing was sent on it
	}
}

func (r restricted) admits(conn net.Conn) bool {
	client, err := lookupTCP(conn.RemoteAddr(), conn.LocalAddr())
	return err == nil && (client.UID == r.uid || client.UID == 0)
}
