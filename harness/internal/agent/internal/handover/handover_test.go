//go:build linux

package handover

import (
	"io"
	"net"
	"testing"

	. "github.com/onsi/gomega"
)

func TestTheAgentGetsKeptAndPassedSessions(t *testing.T) {
	g := NewWithT(t)
	t.Chdir(t.TempDir())
	listen := func(name string) net.Listener {
		l, err := net.Listen("unix", name)
		g.Expect(err).NotTo(HaveOccurred())
		t.Cleanup(func() { l.Close() })
		return l
	}
	dial := func(name string) *net.UnixConn {
		conn, err := net.DialUnix("unix", nil, &net.UnixAddr{Name: name})
		g.Expect(err).NotTo(HaveOccurred())
		t.Cleanup(func() { conn.Close() })
		return conn
	}
	agent := Listener{listen("agent")}
	powerSwitch := listen("switch")

	dial("agent").Close() // this caller is no session
	relay := dial("agent")
	g.Expect(Keep(relay)).To(Succeed())
	drill := dial("switch")
	passed, err := powerSwitch.Accept()
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(Pass(dial("agent"), passed.(*net.UnixConn))).To(Succeed())
	passed.Close()

	for _, caller := range []net.Conn{relay, drill} {
		session, err := agent.Accept()
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(io.WriteString(session, "hello")).Error().NotTo(HaveOccurred())
		session.Close()
		g.Expect(io.ReadAll(caller)).To(BeEquivalentTo("hello"))
	}
}
