//go:build linux

package agent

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

	"github.com/etcd-firedrill/firedrill/harness/internal/system/port"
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
	go balance(t.Context(), listener, []string{servers[0].Listener.Addr().String(), servers[1].Listener.Addr().String()})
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

func TestThePortOfAVirtualAddressIsOpenOnlyWhileAServerIsReady(t *testing.T) {
	g := NewWithT(t)
	var ready atomic.Bool
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if !ready.Load() {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	defer server.Close()
	reserved, err := port.Reserve()
	g.Expect(err).NotTo(HaveOccurred())
	t.Cleanup(func() { _ = reserved.Release() })
	address := fmt.Sprint("127.0.0.1:", reserved.Number)
	go balanceWhileReady(t.Context(), address, []string{server.Listener.Addr().String()})

	isOpen := func() bool {
		conn, err := net.Dial("tcp4", address)
		return err == nil && conn.Close() == nil
	}
	for _, want := range []bool{true, false, true} {
		ready.Store(want)
		g.Eventually(isOpen, time.Minute).Should(Equal(want))
	}
}
