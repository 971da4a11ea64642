package gameday

import (
	"encoding/json"
	"fmt"
	"net/http"
	"time"
)

const (
	changeEvery = 200 * time.Millisecond // the minimum interval between events
	beatEvery   = 10 * time.Second       // the idle time before a heartbeat
	retryAfter  = 2 * time.Second        // before a browser connects again
)

// heartbeat is the keep-alive message of a stream. Its comment line keeps proxies from closing the connection. page.js cannot see
// comments, so it also contains an event.
const heartbeat = ": still here\n\nevent: beat\ndata: still here\n\n"

// stream returns a handler that sends the result of look as a server-sent event after each change, until the browser
// disconnects or the server closes. A browser that stops reading is disconnected.
func (s *Server) stream(look func() any) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		w.Header().Set("X-Accel-Buffering", "no") // a proxy passes each event on at once
		w.WriteHeader(http.StatusOK)
		if r.Method == http.MethodHead {
			return
		}
		defer s.audience.enter()()
		send := func(text string) bool {
			allowWriting(w)
			_, err := fmt.Fprint(w, text)
			return err == nil && http.NewResponseController(w).Flush() == nil
		}
		changed := s.exercise.Changed() // before looking, so that no later change is missed
		tick := time.NewTicker(changeEvery)
		defer tick.Stop()
		silence := time.Duration(0)
		for ok := send(fmt.Sprintf("retry: %d\n\n%s", retryAfter.Milliseconds(), s.event(look()))); ok; {
			select {
			case <-tick.C:
			case <-r.Context().Done():
				if s.ctx.Err() != nil { // the server closes, and the browser is still there
					send(s.event(look()))
				}
				return
			}
			select {
			case <-changed:
				before := changed
				changed = s.exercise.Changed()
				if changed == before {
					changed = nil // it stays closed: the game day is over
				}
				ok = send(s.event(look()))
				silence = 0
			default:
				silence += changeEvery
				if silence >= beatEvery {
					ok = send(heartbeat)
					silence = 0
				}
			}
		}
	}
}

// event formats a value as a server-sent event with one line of JSON. The ID tells page.js which server sent it.
func (s *Server) event(shown any) string {
	data, err := json.Marshal(shown)
	if err != nil {
		panic(fmt.Errorf("encode a page update: %w", err))
	}
	return fmt.Sprintf("id: %s\ndata: %s\n\n", s.nonce, data)
}
