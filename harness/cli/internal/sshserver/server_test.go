package sshserver

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"golang.org/x/crypto/ssh"
)

func newKey(g Gomega) ssh.Signer {
	_, private, err := ed25519.GenerateKey(nil)
	g.Expect(err).NotTo(HaveOccurred())
	key, err := ssh.NewSignerFromKey(private)
	g.Expect(err).NotTo(HaveOccurred())
	return key
}

// testGame is a server on loopback to which ana and ben are invited.
type testGame struct {
	*WithT
	t        *testing.T
	server   *Server
	ana, ben ssh.Signer
	over     atomic.Bool
}

func startGame(t *testing.T, shell func(context.Context, *Session) int) *testGame {
	g := &testGame{WithT: NewWithT(t), t: t}
	g.SetDefaultEventuallyTimeout(time.Minute)
	g.ana = newKey(g)
	g.ben = newKey(g)

	var err error
	g.server, err = Listen(t.Context(), ":0", Players{"ana": {g.ana.PublicKey()}, "ben": {g.ben.PublicKey()}})
	g.Expect(err).NotTo(HaveOccurred())
	t.Cleanup(func() { g.Expect(g.server.Close()).To(Succeed()) })
	wall := func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "the wall") }
	g.server.Start(Game{Shell: shell, Wall: http.HandlerFunc(wall), IsOver: g.over.Load})
	return g
}

func (g *testGame) logIn(user string, method ssh.AuthMethod) (*ssh.Client, error) {
	config := &ssh.ClientConfig{User: user, Auth: []ssh.AuthMethod{method}, HostKeyCallback: ssh.FixedHostKey(g.server.hostKey.PublicKey())}
	client, err := ssh.Dial("tcp", g.server.listener.Addr().String(), config)
	if err == nil {
		g.t.Cleanup(func() { client.Close() })
	}
	return client, err
}

// session logs ana in, and opens a session.
func (g *testGame) session() (*ssh.Client, *ssh.Session) {
	client, err := g.logIn("ana", ssh.PublicKeys(g.ana))
	g.Expect(err).NotTo(HaveOccurred())
	session, err := client.NewSession()
	g.Expect(err).NotTo(HaveOccurred())
	return client, session
}

func TestOnlyAnInvitedKeyLogsInUnderItsOwnNameBeforeTheEnd(t *testing.T) {
	g := startGame(t, nil)
	refused := MatchError(ContainSubstring("unable to authenticate"))
	g.Expect(g.server.IsLocal()).To(BeTrue(), "an address without a host is on loopback")
	g.Expect(g.logIn("ana", ssh.PublicKeys(newKey(g), g.ana))).NotTo(BeNil())
	g.Expect(g.logIn("ana", ssh.PublicKeys(newKey(g)))).Error().To(refused)
	g.Expect(g.logIn("ana", ssh.PublicKeys(g.ben))).Error().To(refused)
	g.Expect(g.logIn("root", ssh.PublicKeys(g.ana))).Error().To(refused)
	g.Expect(g.logIn("ana", ssh.Password(""))).Error().To(refused)

	g.over.Store(true)
	g.Expect(g.logIn("ana", ssh.PublicKeys(g.ana))).Error().To(refused)
}

func TestEverythingButAShellAndTheWallIsRefused(t *testing.T) {
	g := startGame(t, nil)
	client, session := g.session()
	socket := filepath.Join(t.TempDir(), "socket")
	prohibited := MatchError(ContainSubstring("does not forward ports"))
	g.Expect(client.Dial("tcp", g.server.listener.Addr().String())).Error().To(prohibited)
	g.Expect(client.Dial("tcp", "wall:81")).Error().To(prohibited)
	g.Expect(client.Dial("unix", socket)).Error().To(prohibited)
	g.Expect(client.Listen("tcp", "127.0.0.1:0")).Error().To(MatchError(ContainSubstring("denied")))
	g.Expect(client.ListenUnix(socket)).Error().To(MatchError(ContainSubstring("denied")))

	g.Expect(session.Setenv("FIREDRILL_BY", "ben")).NotTo(Succeed())
	g.Expect(session.RequestSubsystem("sftp")).NotTo(Succeed())
	for _, request := range []string{"auth-agent-req@openssh.com", "x11-req", "pty-req", "window-change"} {
		g.Expect(session.SendRequest(request, true, nil)).To(BeFalse(), "%s without a payload", request)
	}
	said, err := session.CombinedOutput("true")
	g.Expect(err).To(MatchError(ContainSubstring("status 1")))
	g.Expect(string(said)).To(ContainSubstring("offers only a shell"))
}

func TestAShellGetsItsPlayerAndTerminal(t *testing.T) {
	g := startGame(t, func(_ context.Context, s *Session) int {
		<-s.Resized
		columns, rows := s.Size()
		s.Say("%s on %s, %dx%d\x1b", s.Player, s.Term, columns, rows)
		return 7
	})
	for asked, want := range map[string]string{"xterm-256color": "xterm-256color", "a b": "dumb"} {
		_, session := g.session()
		out, err := session.StdoutPipe()
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(session.RequestPty(asked, 24, 80, nil)).To(Succeed())
		g.Expect(session.Shell()).To(Succeed())
		g.Expect(session.WindowChange(33, 111)).To(Succeed())
		g.Expect(io.ReadAll(out)).To(BeEquivalentTo("ana on " + want + `, 111x33\x1b` + "\r\n"))
		g.Expect(session.Wait()).To(MatchError(ContainSubstring("status 7")))
	}
}

func TestADroppedConnectionEndsItsShell(t *testing.T) {
	ended := make(chan struct{})
	g := startGame(t, func(ctx context.Context, _ *Session) int {
		<-ctx.Done()
		close(ended)
		return 0
	})
	client, session := g.session()
	g.Expect(session.Shell()).To(Succeed())
	g.Expect(client.Close()).To(Succeed())
	g.Eventually(ended).Should(BeClosed())
}

func TestTheTunnelLeadsToTheWallAndEndsWithTheLastShell(t *testing.T) {
	g := startGame(t, func(context.Context, *Session) int { return 0 })
	client, session := g.session()
	conn, err := client.Dial("tcp", net.JoinHostPort(wallHost, "80"))
	g.Expect(err).NotTo(HaveOccurred())

	fmt.Fprint(conn, "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")
	g.Expect(conn.Read(make([]byte, 1))).To(Equal(1))
	g.Expect(session.Shell()).To(Succeed())
	rest := make(chan []byte, 1)
	go func() {
		text, _ := io.ReadAll(conn)
		rest <- text
	}()
	g.Eventually(rest).WithTimeout(idleTimeout / 2).Should(Receive(HaveSuffix("the wall")))
}
