package sshserver

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/net/netutil"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

const (
	maxConnections = 256
	// maxKeysOffered is higher than sshd's MaxAuthTries, because an agent offers all its keys in turn.
	maxKeysOffered = 20
	// loginTimeout is sshd's LoginGraceTime. It includes the time in which a player compares the fingerprint.
	loginTimeout = 2 * time.Minute
	// closeTimeout is how long sessions may take to print their last lines.
	closeTimeout = 2 * time.Second
	// acceptPause is the delay after Accept fails, for example when file descriptors run out.
	acceptPause = 100 * time.Millisecond
)

// Game is everything that a player can reach.
type Game struct {
	// Shell runs a player's shell, and returns its exit code. It must return when ctx ends.
	Shell func(ctx context.Context, s *Session) int
	// Wall serves the dashboard through the ssh tunnel.
	Wall http.Handler
	// IsOver reports whether the game day has ended. New logins are then rejected.
	IsOver func() bool
}

// Server is the ssh server of one game day.
type Server struct {
	players  Players
	hostKey  ssh.Signer // exists only in memory
	host     string
	listener net.Listener

	ctx     context.Context // ends with Close
	end     context.CancelFunc
	running sync.WaitGroup
	crashes chan error // keeps the first panic
}

// Listen opens a TCP address, host:port. Without a host it listens on loopback. The caller must call Close.
func Listen(ctx context.Context, address string, players Players) (*Server, error) {
	const advice = "pass an address of this machine and a free port, such as 0.0.0.0:2222"
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, hint.Add(err, advice)
	}
	_, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return nil, fmt.Errorf("generate a host key: %w", err)
	}
	hostKey, err := ssh.NewSignerFromKey(private)
	if err != nil {
		return nil, fmt.Errorf("generate a host key: %w", err)
	}

	// ListenConfig enables TCP keep-alive by default, which detects connections that have dropped silently.
	var tcp net.ListenConfig
	host = cmp.Or(host, "127.0.0.1")
	listener, err := tcp.Listen(ctx, "tcp", net.JoinHostPort(host, port))
	if err != nil {
		return nil, hint.Add(err, advice)
	}
	s := &Server{players: players, hostKey: hostKey, host: host, listener: netutil.LimitListener(listener, maxConnections), crashes: make(chan error, 1)}
	s.ctx, s.end = context.WithCancel(context.WithoutCancel(ctx))
	return s, nil
}

// Start accepts players in the background.
func (s *Server) Start(game Game) {
	wall := newTunnel(game.Wall)
	s.spawn(func() { wall.serve(s.ctx) })
	s.spawn(func() {
		for s.ctx.Err() == nil {
			conn, err := s.listener.Accept()
			if err != nil {
				<-time.After(acceptPause)
				continue
			}
			s.spawn(func() { s.serve(conn, game, wall) })
		}
	})
}

// Close ends all sessions and connections, and waits for them.
func (s *Server) Close() error {
	s.end()
	err := s.listener.Close()
	s.running.Wait()
	select {
	case crash := <-s.crashes:
		return fmt.Errorf("serve a player: %w", crash)
	default:
		return err
	}
}

// spawn runs do in a goroutine that Close waits for. A panic is recovered and reported by Close, so that the game day
// continues.
func (s *Server) spawn(do func()) {
	s.running.Go(func() {
		if crash := crew.Caught(do); crash != nil {
			select {
			case s.crashes <- crash:
			default:
			}
		}
	})
}

// config returns a configuration that accepts only public keys, and no algorithm with known weaknesses.
func (s *Server) config(game Game) *ssh.ServerConfig {
	secure := ssh.SupportedAlgorithms()
	config := &ssh.ServerConfig{
		KeyExchanges: secure.KeyExchanges, Ciphers: secure.Ciphers, MACs: secure.MACs,
		PublicKeyAuthAlgorithms: secure.PublicKeyAuths,
		MaxAuthTries:            maxKeysOffered,
		PublicKeyCallback: func(conn ssh.ConnMetadata, key ssh.PublicKey) (*ssh.Permissions, error) {
			if !s.players.hasKey(conn.User(), key) {
				return nil, errors.New("not invited")
			}
			if game.IsOver() {
				return nil, &ssh.BannerError{Err: errors.New("too late"), Message: "This game day is over.\n"}
			}
			return &ssh.Permissions{}, nil
		},
	}
	config.AddHostKey(s.hostKey)
	return config
}

// serve authenticates one connection, and answers it until it ends.
func (s *Server) serve(tcp net.Conn, game Game, wall *tunnel) {
	defer tcp.Close()
	hangUp := func() { _ = tcp.Close() } // it may be closed already
	defer context.AfterFunc(s.ctx, func() { time.AfterFunc(closeTimeout, hangUp) })()

	tooSlow := time.AfterFunc(loginTimeout, hangUp)
	conn, channels, requests, err := ssh.NewServerConn(tcp, s.config(game))
	tooSlow.Stop()
	if err != nil {
		return // the client shows the reason
	}
	s.spawn(func() { ssh.DiscardRequests(requests) }) // this refuses remote forwarding

	c := &connection{server: s, player: conn.User(), game: game, wall: wall}
	for request := range channels {
		c.open(request)
	}
}
