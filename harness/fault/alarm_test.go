package fault

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

// hostAt is a host of which only the client address is known.
type hostAt struct {
	harness.Host
	address string
}

func (hostAt) Name() string            { return "m1" }
func (h hostAt) ClientAddress() string { return h.address }

func TestAHostCannotRedirectARequest(t *testing.T) {
	elsewhere := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		t.Error("the request reached another server, want the redirect to be refused")
	}))
	defer elsewhere.Close()
	host := httptest.NewServer(http.RedirectHandler(elsewhere.URL, http.StatusTemporaryRedirect))
	defer host.Close()

	err := postToGateway(t.Context(), hostAt{address: host.Listener.Addr().String()}, "maintenance/status", "{}", new(any))
	if err == nil || !strings.Contains(err.Error(), "307") {
		t.Errorf("got %v, want an error with status 307", err)
	}
}
