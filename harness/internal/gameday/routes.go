package gameday

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// headers are set on every response. They forbid external resources, scripts other than /page.js, and framing.
var headers = map[string]string{
	"Content-Security-Policy":      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
	"X-Content-Type-Options":       "nosniff",
	"X-Frame-Options":              "DENY",
	"Cross-Origin-Resource-Policy": "same-origin",
	// Not no-referrer: the POST of a form would then have no origin.
	"Referrer-Policy": "same-origin",
	"Cache-Control":   "no-store",
}

// allRoutes returns the routes for both the team and the facilitator.
func (s *Server) allRoutes() http.Handler {
	mux := s.wallRoutes(s.wall)
	mux.HandleFunc("GET /facilitator", s.requireToken(s.facilitator, s.facilitatorPage))
	mux.HandleFunc("GET /facilitator/events", s.requireToken(s.facilitator, s.stream(func() any { return stageEventOf(s.exercise.Stage()) })))
	mux.HandleFunc("GET /facilitator/report", s.requireToken(s.facilitator, s.reportPage))
	for path, do := range s.actions() {
		if strings.HasPrefix(path, s.facilitator.page) {
			mux.HandleFunc("POST "+path, s.requireToken(s.facilitator, s.act(s.facilitator, do)))
		}
	}
	return s.sameOrigin(mux)
}

// wallRoutes returns the routes for the team.
func (s *Server) wallRoutes(d *door) *http.ServeMux {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /", s.notFound)
	mux.Handle("GET /{$}", http.RedirectHandler(d.page, http.StatusSeeOther))
	for _, name := range []string{"page.css", "page.js", "icon.svg"} {
		mux.HandleFunc("GET /"+name, func(w http.ResponseWriter, r *http.Request) { http.ServeFileFS(w, r, files, "pages/"+name) })
	}
	mux.HandleFunc("GET /wall", s.requireToken(d, s.wallPage))
	mux.HandleFunc("GET /wall/events", s.requireToken(d, s.stream(func() any { return wallEventOf(s.exercise.Wall()) })))
	mux.HandleFunc("GET /wall/report", s.requireToken(d, s.reportPage))
	for path, do := range s.actions() {
		if !strings.HasPrefix(path, s.facilitator.page) {
			mux.HandleFunc("POST "+path, s.requireToken(d, s.act(d, do)))
		}
	}
	return mux
}

// WallHandler serves the dashboard through an authenticated tunnel from a player's loopback interface. It requires no token,
// and has none of the facilitator's routes.
func (s *Server) WallHandler() http.Handler {
	routes := s.sameOrigin(s.wallRoutes(&door{page: s.wall.page, open: true}))
	names := hostNames{loopback: true, given: localhost, shown: localhost, port: "PORT"}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { s.answer(w, r, names, routes) })
}

// sameOrigin refuses the forms of other sites.
func (s *Server) sameOrigin(mux *http.ServeMux) http.Handler {
	origins := http.NewCrossOriginProtection()
	origins.SetDenyHandler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.say(w, r, http.StatusForbidden, "cross-site request refused\nhint: press the button on the game day's own page")
	}))
	return origins.Handler(mux)
}

// ServeHTTP answers one request, if it was sent to a name of this server. A panic does not end
// the game day.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) { s.answer(w, r, s.names, s.routes) }

func (s *Server) answer(w http.ResponseWriter, r *http.Request, names hostNames, routes http.Handler) {
	for name, value := range headers {
		w.Header().Set(name, value)
	}
	allowWriting(w)
	if !names.acceptsHost(r) {
		s.say(w, r, http.StatusMisdirectedRequest,
			fmt.Sprintf("unknown host name %q: this server accepts only local requests\nhint: open http://%s/", r.Host, names.address()))
		return
	}
	if crash := crew.Caught(func() { routes.ServeHTTP(w, r) }); crash != nil {
		s.broke(fmt.Errorf("handle %s %s: %w", r.Method, r.URL.Path, crash))
		s.say(w, r, http.StatusInternalServerError, "internal error in firedrill; the terminal that runs the game day will show the details at the end")
	}
}

func (s *Server) notFound(w http.ResponseWriter, r *http.Request) {
	s.say(w, r, http.StatusNotFound, fmt.Sprintf("page %s not found\nhint: the dashboard is at /wall", r.URL.Path))
}

// allowWriting sets the deadline for the next write to a response.
func allowWriting(w http.ResponseWriter) {
	// The ResponseWriters in tests do not support deadlines.
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(writeLimit))
}

// say answers with a text for people: as a page in a browser, otherwise plain.
func (s *Server) say(w http.ResponseWriter, r *http.Request, status int, text string) {
	if wantsPage(r) {
		text, advice := hint.Cut(text)
		back := s.wall.page
		if strings.HasPrefix(r.URL.Path, s.facilitator.page) {
			back = s.facilitator.page
		}
		s.render(w, status, "message", message{Title: http.StatusText(status), Text: words.Capital(text), Hint: words.Capital(advice), Back: back})
		return
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(status)
	_, _ = fmt.Fprintln(w, text)
}

// wantsPage reports whether a browser shows the answer. page.js asks for text.
func wantsPage(r *http.Request) bool { return strings.Contains(r.Header.Get("Accept"), "text/html") }
