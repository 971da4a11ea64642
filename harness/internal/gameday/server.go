package gameday

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// Limits on the resources that one client can use.
const (
	headerLimit = 10 * time.Second // for a request to be read
	idleLimit   = 2 * time.Minute  // for an idle connection
	writeLimit  = 10 * time.Second // for a browser to accept one page or event
	maxHeader   = 16 << 10         // bytes
)

// Server serves the pages of one game day.
type Server struct {
	http        *http.Server
	routes      http.Handler
	exercise    Exercise
	names       hostNames
	wall        *door
	facilitator *door
	audience    audience
	nonce       string // differs from that of another server at the same address

	ctx     context.Context // the context of every call to the exercise
	end     context.CancelFunc
	serving crew.Crew // accepts connections

	mu     sync.Mutex
	broken error // the first internal error, which Close returns
}

// Listen serves the pages at a TCP address, host:port. Without a host it listens on loopback, and "" means any free port there.
// Access from other machines requires an explicit address, such as "0.0.0.0:8080". The dashboard then requires a token, as the
// facilitator's page always does. The caller must call Close.
func Listen(ctx context.Context, address string, e Exercise) (*Server, error) {
	listener, host, err := listenAt(ctx, address)
	if err != nil {
		return nil, err
	}
	s := newServer(ctx, namesOf(host, listener.Addr()), e)
	s.serving.Go(func() {
		if err := s.http.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			s.broke(fmt.Errorf("serve the game day dashboard at %s: %w", listener.Addr(), err))
		}
	})
	return s, nil
}

// newServer returns a server that does not listen yet.
func newServer(ctx context.Context, names hostNames, e Exercise) *Server {
	s := &Server{
		exercise: e, names: names, nonce: rand.Text(),
		wall:        newDoor("wall", "/", names, names.loopback),
		facilitator: newDoor("facilitator", "/facilitator", names, false),
	}
	s.ctx, s.end = context.WithCancel(ctx)
	s.routes = s.allRoutes()
	s.http = &http.Server{
		Handler: s, BaseContext: func(net.Listener) context.Context { return s.ctx },
		ReadHeaderTimeout: headerLimit, IdleTimeout: idleLimit, MaxHeaderBytes: maxHeader,
		ErrorLog: log.New(io.Discard, "", 0), // keep client errors out of the drill's timeline
	}
	return s
}

// WallURL returns the dashboard's URL. It includes a token unless the server is on loopback.
func (s *Server) WallURL() string { return s.wall.url(s.names) }

// FacilitatorURL returns the URL of the facilitator's page. Anyone who has it can see the faults and inject more.
func (s *Server) FacilitatorURL() string { return s.facilitator.url(s.names) }

// closeLimit is how long browsers have to take the last state.
const closeLimit = 2 * time.Second

// Close sends the final state to all browsers, cancels their pending actions, and waits for the server to stop. It returns the
// first internal error of the server or panic of the exercise.
func (s *Server) Close() error {
	s.end()
	ctx, cancel := context.WithTimeout(context.Background(), closeLimit)
	defer cancel()
	err := s.http.Shutdown(ctx)
	if errors.Is(err, context.DeadlineExceeded) { // a client has stalled in the middle of a request
		err = s.http.Close()
	}
	s.serving.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	return errors.Join(s.broken, err)
}

// broke keeps the first error for Close.
func (s *Server) broke(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.broken == nil {
		s.broken = err
	}
}
