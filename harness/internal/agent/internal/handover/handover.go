//go:build linux

package handover

import (
	"errors"
	"net"
	"os"
	"syscall"
)

// Keep tells the agent that this connection is the session.
func Keep(agent *net.UnixConn) error {
	_, err := agent.Write([]byte{0})
	return err
}

// Pass gives the agent a session. The caller closes both connections.
func Pass(agent, session *net.UnixConn) error {
	raw, err := session.SyscallConn()
	if err != nil {
		return err
	}
	var sendErr error
	err = raw.Control(func(fd uintptr) { _, _, sendErr = agent.WriteMsgUnix([]byte{0}, syscall.UnixRights(int(fd)), nil) })
	return errors.Join(err, sendErr)
}

// Listener takes the sessions that arrive at a Unix socket.
type Listener struct{ net.Listener }

// Accept returns the next session. It skips a caller that hangs up.
func (l Listener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		session, err := receive(conn.(*net.UnixConn))
		if session != conn {
			_ = conn.Close() // nothing was written
		}
		if err == nil {
			return session, nil
		}
	}
}

func receive(conn *net.UnixConn) (net.Conn, error) {
	const descriptorSize = 4
	control := make([]byte, syscall.CmsgSpace(descriptorSize))
	_, size, _, _, err := conn.ReadMsgUnix(make([]byte, 1), control)
	if err != nil {
		return nil, err
	}
	messages, err := syscall.ParseSocketControlMessage(control[:size])
	if err != nil {
		return nil, err
	}
	if len(messages) == 0 {
		return conn, nil
	}
	descriptors, err := syscall.ParseUnixRights(&messages[0])
	if err != nil {
		return nil, err
	}
	file := os.NewFile(uintptr(descriptors[0]), "session")
	defer file.Close()
	return net.FileConn(file)
}
