package apiserver

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

func TestOnlyAnObjectsOwnFailureMakesItUnreadable(t *testing.T) {
	const found, empty, failure, cut = `{"items":[{"metadata":{"namespace":"a","name":"b"}}]}`, `{}`, "failure", "cut"
	for name, c := range map[string]struct {
		answers []string // to the page, the object, an absent name, and the object again
		want    Outcome
	}{
		"a damaged object":          {[]string{failure, failure, empty, failure}, Unreadable},
		"a damaged neighbour":       {[]string{failure, found}, Readable},
		"a server that fails":       {[]string{failure, failure, failure}, ServerFailed},
		"a server that recovers":    {[]string{failure, failure, empty, found}, Readable},
		"a restart between pages":   {[]string{`{"metadata":{"continue":"2"}}`, cut, found}, Readable},
		"another name in the value": {[]string{empty, empty}, NotFound},
	} {
		var asked atomic.Int64
		server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			answer := c.answers[min(int(asked.Add(1)), len(c.answers))-1]
			switch answer {
			case failure:
				w.WriteHeader(http.StatusInternalServerError)
			case cut:
				w.Header().Set("Content-Length", "100")
			}
			fmt.Fprint(w, answer)
		}))
		r := &Resource{Outcomes: map[Outcome]int64{}, endpoints: []string{"/api/v1/secrets"}, pending: map[string]bool{"a/b": true}}
		err := (&client{address: server.Listener.Addr().String(), Client: *server.Client()}).read(t.Context(), r, 1)
		server.Close()
		if err != nil || !maps.Equal(r.Outcomes, map[Outcome]int64{c.want: 1}) {
			t.Errorf("%s: got %v, %v; want: %v", name, r.Outcomes, err, c.want)
		}
	}
}

func TestOnlyKMSProvidersAreReplaced(t *testing.T) {
	got, err := withoutKMS([]byte(`{"resources":[{"resources":["secrets"],"providers":[{"kms":{"name":"a}b","endpoint":"unix:///vault"}},{"identity":{}}]}]}`))
	text := string(got)
	if err != nil || strings.Contains(text, "vault") || !strings.Contains(text, `"providers":[{"aesgcm":`) || !strings.Contains(text, `,{"identity":{}}]`) {
		t.Errorf("got %s, %v", got, err)
	}
}
