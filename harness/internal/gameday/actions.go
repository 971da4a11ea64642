package gameday

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// Size limits for submitted forms. They exceed what people normally type.
const (
	maxBody = 16 << 10
	maxName = 60 // characters
	maxText = 2000
)

// action handles a submitted form.
type action func(ctx context.Context, form url.Values) error

func (s *Server) actions() map[string]action {
	e := s.exercise
	return map[string]action{
		"/notice":               with(theName, e.Notice),
		"/done":                 with(theName, e.Done),
		"/leave":                with(theName, e.Leave),
		"/check":                s.checkGoals,
		"/facilitator/start":    s.start,
		"/facilitator/close":    s.dismiss,
		"/facilitator/prepared": s.sendPreparedHint,
		"/facilitator/hint":     with(theHint, e.Hint),
		"/facilitator/stop":     with(theReason, e.Stop),
		"/facilitator/pause":    func(context.Context, url.Values) error { return e.Pause() },
		"/facilitator/resume":   func(context.Context, url.Values) error { return e.Resume() },
		"/facilitator/inject": func(ctx context.Context, form url.Values) error {
			kind, err := theKind.of(form)
			if err != nil {
				return err
			}
			host, err := theHost.of(form)
			if err != nil {
				return err
			}
			return e.Inject(ctx, Order{Kind: kind, Host: host})
		},
	}
}

func (s *Server) checkGoals(ctx context.Context, _ url.Values) error {
	if e, ok := s.exercise.(goalChecker); ok {
		return e.CheckGoals(ctx)
	}
	return fmt.Errorf("%w: this game day checks its goals only at the end", ErrRefused)
}

func (s *Server) start(context.Context, url.Values) error {
	if e, ok := s.exercise.(starter); ok {
		return e.Start()
	}
	return fmt.Errorf("%w: this game day has no lobby", ErrRefused)
}

// sendPreparedHint sends the least revealing prepared hint that has not been sent yet.
func (s *Server) sendPreparedHint(context.Context, url.Values) error {
	stage := s.exercise.Stage()
	if len(stage.Struck) == 0 {
		return fmt.Errorf("%w: no fault has been injected yet", ErrRefused)
	}
	unsent := stage.unsentHints()
	if len(unsent) == 0 {
		return fmt.Errorf("%w: no prepared hint is left", ErrRefused)
	}
	return s.exercise.Hint(unsent[0])
}

// question is the confirmation prompt for an irreversible action. With JavaScript it opens below the button; otherwise it is a
// separate page.
type question struct {
	ID, Path  string // the HTML element's ID, and the action's URL path
	Text, Yes string
	Told      string // the message shown afterwards
}

var questions = []question{
	{"sure-done", "/done", "Is the team done? The checks will start, and no more commands will be accepted.",
		"Yes, we are done", "Thank you. The checks are starting."},
	{"sure-leave", "/leave", "Leave the cluster unchanged? This means that there is nothing to recover, or that the cluster must not be touched. " +
		"The checks will start, and no more commands will be accepted.",
		"Yes, leave it unchanged", "Thank you. The checks are starting."},
	{"sure-stop", "/facilitator/stop", "Stop the game day? The team's work so far will be evaluated, and the recovery will count as incomplete.",
		"Yes, stop it", "Stopped. The checks are starting."},
}

// Question returns the question before an action.
func (sheet) Question(path string) question { return questionBefore(path) }

func questionBefore(path string) question {
	for _, q := range questions {
		if q.Path == path {
			return q
		}
	}
	return question{}
}

// field is a field of a form.
type field struct {
	name, called string
	maxLength    int  // characters
	lines        bool // multiple lines are allowed
}

var (
	theName   = field{name: "by", called: "your name", maxLength: maxName}
	theHint   = field{name: "text", called: "the hint", maxLength: maxText, lines: true}
	theReason = field{name: "why", called: "the reason", maxLength: maxText}
	theKind   = field{name: "kind", called: "the fault", maxLength: maxName}
	theHost   = field{name: "host", called: "the host", maxLength: maxName}
)

// with returns an action that validates a form field and passes its value to do.
func with(f field, do func(string) error) action {
	return func(_ context.Context, form url.Values) error {
		text, err := f.of(form)
		if err != nil {
			return err
		}
		return do(text)
	}
}

// formError is an error in what was typed into a form.
type formError struct{ error }

// of returns the text of a field, without spaces around it.
func (f field) of(form url.Values) (string, error) {
	text := strings.TrimSpace(strings.ReplaceAll(form.Get(f.name), "\r\n", "\n"))
	switch {
	case text == "":
		return "", formError{fmt.Errorf("%s is missing", f.called)}
	case utf8.RuneCountInString(text) > f.maxLength:
		return "", formError{fmt.Errorf("%s has more than %d characters", f.called, f.maxLength)}
	case !utf8.ValidString(text) || strings.ContainsFunc(text, f.isUnprintable):
		return "", formError{fmt.Errorf("%s contains unprintable characters", f.called)}
	}
	return text, nil
}

// isUnprintable reports whether r is disallowed because it could affect how other text is displayed, like a terminal control code or a
// bidirectional override. Zero-width joiners and non-joiners are allowed.
func (f field) isUnprintable(r rune) bool {
	return !unicode.IsPrint(r) && r != '\u200c' && r != '\u200d' && (r != '\n' || !f.lines)
}

// act returns the handler for a form. It runs the action, and redirects a browser without JavaScript back to the page.
func (s *Server) act(d *door, do action) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		control := http.NewResponseController(w)
		_ = control.SetReadDeadline(time.Now().Add(headerLimit))
		r.Body = http.MaxBytesReader(w, r.Body, maxBody)
		err := r.ParseForm()
		_ = control.SetReadDeadline(time.Time{}) // the action may take longer
		if err != nil {
			s.say(w, r, http.StatusBadRequest, fmt.Sprintf("read the form: %v", err))
			return
		}
		if q := questionBefore(r.URL.Path); q.Text != "" && r.PostForm.Get("sure") != "yes" {
			s.ask(w, r, d, q)
			return
		}
		// The context is the server's: a fault is injected to its end even if the browser is
		// closed meanwhile.
		err = do(s.ctx, r.PostForm)
		allowWriting(w)
		switch {
		case err == nil && wantsPage(r):
			http.Redirect(w, r, d.page, http.StatusSeeOther)
		case err == nil:
			w.WriteHeader(http.StatusNoContent)
		case errors.As(err, new(formError)):
			s.say(w, r, http.StatusBadRequest, err.Error())
		case errors.Is(err, ErrRefused):
			s.say(w, r, http.StatusConflict, err.Error())
		default:
			s.say(w, r, http.StatusInternalServerError, err.Error())
		}
	}
}

// ask shows the question as a page.
func (s *Server) ask(w http.ResponseWriter, r *http.Request, d *door, q question) {
	if !wantsPage(r) {
		s.say(w, r, http.StatusBadRequest, q.Text+"\nhint: send sure=yes as well")
		return
	}
	r.PostForm.Del("sure")
	s.render(w, http.StatusOK, "question", struct {
		question
		Back string
		Form url.Values
	}{q, d.page, r.PostForm})
}
