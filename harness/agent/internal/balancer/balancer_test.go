package balancer

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	. "github.com/onsi/gomega"
)

func TestAConnectedClientMovesToTheServerThatIsReady(t *testing.T) {
	g := NewWithT(t)
	var ready atomic.Int64
	var servers []*httptest.Server
	for n := range int64(2) {
		server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/readyz" && ready.Load() != n {
				w.WriteHeader(http.StatusInternalServerError)
			}
			fmt.Fprint(w, n)
		}))
		defer server.Close()
		servers = append(servers, server)
	}
	listener, err := net.Listen("tcp4", "127.0.0.1:0")
	g.Expect(err).NotTo(HaveOccurred())
	go Serve(t.Context(), listener, []string{servers[0].Listener.Addr().String(), servers[1].Listener.Addr().String()})
	answer := func() (string, error) {
		response, err := servers[0].Client().Get("https://" + listener.Addr().String())
		if err != nil {
			return "", err
		}
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		return string(body), err
	}
	g.Expect(answer()).To(Equal("0"))
	ready.Store(1)
	g.Eventually(answer, time.Minute).Should(Equal("1"))
	servers[1].Close()
	g.Eventually(answer, time.Minute).Should(Equal("0"), "one that is not ready is better than none")
}
