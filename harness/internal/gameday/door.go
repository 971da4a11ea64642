package gameday

import (
	"crypto/rand"
	"crypto/subtle"
	"net/http"
	"net/url"
	"slices"
)

// door protects a page with an access token. The token is in the printed URL, and moves to a cookie on the first visit, because
// address bars are visible to others and URLs get copied.
type door struct {
	page   string // the path of the protected page
	token  string // 130 random bits
	cookie string // the cookie's name; it includes the port, because browsers send cookies to all ports of a host
	under  string // the cookie's Path attribute
	open   bool   // no token is needed
}

func newDoor(name, under string, n hostNames, open bool) *door {
	return &door{page: "/" + name, token: rand.Text(), cookie: "firedrill-" + name + "-" + n.port, under: under, open: open}
}

func (d *door) url(n hostNames) string {
	u := url.URL{Scheme: "http", Host: n.address(), Path: d.page}
	if !d.open {
		u.RawQuery = url.Values{"token": {d.token}}.Encode()
	}
	return u.String()
}

// admits reports whether a request has the cookie.
func (d *door) admits(r *http.Request) bool {
	return d.open || slices.ContainsFunc(r.CookiesNamed(d.cookie), func(c *http.Cookie) bool { return d.fits(c.Value) })
}

func (d *door) fits(token string) bool {
	return subtle.ConstantTimeCompare([]byte(token), []byte(d.token)) == 1
}

// requireToken wraps next so that it requires d's token. On d's page, a token in the URL is exchanged for the cookie.
func (s *Server) requireToken(d *door, next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()
		switch {
		case r.URL.Path == d.page && query.Has("token") && (d.open || d.fits(query.Get("token"))):
			if !d.open {
				// Lax, so that the cookie is also sent when following a link from a chat. Cross-site forms are rejected
				// regardless of cookies.
				http.SetCookie(w, &http.Cookie{Name: d.cookie, Value: d.token, Path: d.under, HttpOnly: true, SameSite: http.SameSiteLaxMode})
			}
			http.Redirect(w, r, d.page, http.StatusSeeOther)
		case r.URL.Path == d.page && query.Has("token"):
			s.say(w, r, http.StatusForbidden, "the token in this URL is wrong\nhint: open the URL that firedrill gameday printed; each game day has new tokens")
		case !d.admits(r):
			s.say(w, r, http.StatusForbidden, "this page requires a token\nhint: open the full URL that firedrill gameday printed, including ?token=…")
		default:
			next(w, r)
		}
	}
}
