package gameday

import (
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// Without a host the pages are on loopback only, and CanListen checks just that.
func TestCanListenWhereItDoes(t *testing.T) {
	other, err := net.Listen("tcp", "127.0.0.2:0") // another server, at another address
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	_, port, err := net.SplitHostPort(other.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	if err := CanListen(t.Context(), ":"+port); err != nil {
		t.Errorf("the port is free on 127.0.0.1: %v", err)
	}
	open(t, newFake(), ":"+port)
	for _, address := range []string{":" + port, "127.0.0.2:" + port, "127.0.0.1:none", "8080"} {
		if err := CanListen(t.Context(), address); err == nil || !strings.Contains(err.Error(), "\nhint: ") {
			t.Errorf("%s: %v", address, err)
		}
	}
}

// Another site's name that resolves to 127.0.0.1 is not a name of the server.
func TestHosts(t *testing.T) {
	bound := func(address string) net.Addr {
		a, err := net.ResolveTCPAddr("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		return a
	}
	near, far := namesOf("127.0.0.1", bound("127.0.0.1:8080")), namesOf("0.0.0.0", bound("0.0.0.0:8080"))
	named := namesOf("drill.test", bound("127.0.0.2:8080"))
	for _, c := range []struct {
		names hostNames
		host  string
		want  bool
	}{
		{near, "127.0.0.1:8080", true}, {near, "127.0.0.1", true}, {near, "localhost:8080", true}, {near, "LocalHost.:8080", true},
		{near, "[::1]:8080", true}, {near, "[::1]", true}, {near, "[::ffff:127.0.0.1]:80", true}, {near, "localhost:9", true}, // a forwarded port
		{near, "attacker.test:8080", false}, {near, "localhost.attacker.test", false}, {near, "127.0.0.1.attacker.test:8080", false},
		{near, "", false}, {near, "10.0.0.1:8080", false}, {near, "0.0.0.0:8080", false}, {near, "xlocalhost", false}, {near, "2130706433", false}, {near, "drill.test", false},
		{named, "drill.test:8080", true}, {named, "DRILL.test", true}, {named, "127.0.0.2:8080", true}, {named, "other.test", false},
		{far, "whatever.test:8080", true},
	} {
		r := httptest.NewRequest(http.MethodGet, "/wall", nil)
		r.Host = c.host
		if got := c.names.acceptsHost(r); got != c.want {
			t.Errorf("%q sent to %+v: mine %v", c.host, c.names, got)
		}
	}
	if !near.loopback || far.loopback || !named.loopback {
		t.Errorf("loopback: %v %v %v", near.loopback, far.loopback, named.loopback)
	}
	if far.shown == "0.0.0.0" || far.shown == "" {
		t.Errorf("others cannot reach %q", far.shown)
	}
}

func TestAnotherHostIsRefused(t *testing.T) {
	e := newFake()
	s := open(t, e, "")
	v := newVisitor(t)
	for _, path := range []string{"/", "/wall", "/wall/events", "/facilitator", "/page.js", "/notice", "/facilitator/stop"} {
		r := v.request(http.MethodPost, at(t, s.WallURL(), path), "by=eve&sure=yes", "Content-Type", formFormat)
		r.Host = "attacker.test:" + s.names.port
		if got := v.do(r); got.status != http.StatusMisdirectedRequest || !strings.Contains(got.text, "hint: open http://127.0.0.1:") {
			t.Errorf("%s: %d %q", path, got.status, got.text)
		}
	}
	if e.all() != "" {
		t.Errorf("asked of the exercise: %s", e.all())
	}
}
