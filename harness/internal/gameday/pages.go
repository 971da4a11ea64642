package gameday

import (
	"bytes"
	"embed"
	"fmt"
	"html/template"
	"net/http"
	"sync"
)

//go:embed pages
var files embed.FS

// templates are parsed on first use to keep startup fast, because the same binary also runs as the agent and as etcd.
var templates = sync.OnceValue(func() *template.Template {
	return template.Must(template.ParseFS(files, "pages/*.tmpl"))
})

// message is the data for a page that shows a single message.
type message struct{ Title, Text, Hint, Back string }

// render answers with a page.
func (s *Server) render(w http.ResponseWriter, status int, name string, data any) {
	var b bytes.Buffer
	if err := templates().ExecuteTemplate(&b, name, data); err != nil {
		panic(fmt.Errorf("render the game day page %q: %w", name, err))
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = w.Write(b.Bytes())
}

func (s *Server) wallPage(w http.ResponseWriter, _ *http.Request) {
	at := s.exercise.Wall()
	s.render(w, http.StatusOK, "wall", sheet{Name: "wall", Server: s.nonce, Now: at.Now, view: viewOfWall(at).at(at.Now)})
}

func (s *Server) facilitatorPage(w http.ResponseWriter, _ *http.Request) {
	at := s.exercise.Stage()
	s.render(w, http.StatusOK, "facilitator", sheet{Name: "facilitator", Server: s.nonce, Now: at.Wall.Now, WallURL: s.WallURL(), view: viewOfStage(at).at(at.Wall.Now)})
}
