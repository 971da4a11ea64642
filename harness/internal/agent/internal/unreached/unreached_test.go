//go:build linux

package unreached

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

var runbookVariables = []string{realstep.ByVariable + "=r.sh", realstep.PlaceVariable + "=r.sh:3"}

// reports collects the reports as texts.
type reports chan string

func (r reports) add(s realstep.Step) {
	r <- fmt.Sprintf("%s %s [%s] %s", s.Place, filepath.Base(s.Key), s.Command, s.Title)
}

func (r reports) taken() (all []string) {
	for len(r) > 0 {
		all = append(all, <-r)
	}
	return all
}

// listen returns a socket on the loopback interface.
func listen(t *testing.T) *net.UDPConn {
	t.Helper()
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

// dialAs connects to a server, and starts a script with these variables that holds the socket until the test ends.
func dialAs(t *testing.T, server *net.UDPConn, variables []string) *net.UDPConn {
	t.Helper()
	conn, err := net.DialUDP("udp4", nil, server.LocalAddr().(*net.UDPAddr))
	if err != nil {
		t.Fatal(err)
	}
	file, err := conn.File()
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	script := filepath.Join(t.TempDir(), "fetch-the-newest-backup")
	if err := os.WriteFile(script, []byte("#!/bin/sh\necho\nread -r line\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	holder := exec.Command(script, "--quiet")
	holder.Env, holder.ExtraFiles = append([]string{}, variables...), []*os.File{file}
	input, inErr := holder.StdinPipe()
	output, outErr := holder.StdoutPipe()
	if err := errors.Join(inErr, outErr, holder.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		input.Close()
		_ = holder.Wait() // read fails at the end of its input
		conn.Close()
	})
	if _, err := output.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	return conn
}

func TestOnlyARunbooksLookUpOfAnotherMachineIsReported(t *testing.T) {
	server, got := listen(t), make(reports, 9)
	go nameServer{report: got.add}.serve(server)
	own, _ := os.Hostname()
	const headerSize = 12
	const typeA, typePTR, typeAAAA = 1, 12, 28
	for _, c := range []struct {
		variables []string
		name      string
		kind      byte
		want      []string
	}{
		{runbookVariables, "vault.invalid", typeA, []string{"r.sh:3 fetch-the-newest-backup [--quiet] vault.invalid"}},
		{[]string{realhost.JobVariable}, "vault.invalid", typeA, []string{" fetch-the-newest-backup [--quiet] vault.invalid"}},
		{nil, "vault.invalid", typeA, nil},
		{runbookVariables, own, typeA, nil},
		{runbookVariables, "vault.invalid", typeAAAA, nil},
		{runbookVariables, "9.2.0.192.in-addr.arpa", typePTR, nil},
	} {
		conn := dialAs(t, server, c.variables)
		query := make([]byte, headerSize)
		query[5] = 1 // one question
		for label := range strings.SplitSeq(c.name+".", ".") {
			query = append(append(query, byte(len(label))), label...)
		}
		query = append(query, 0, c.kind, 0, 1)
		_, noiseErr := conn.Write(query[:len(query)-6])
		_, queryErr := conn.Write(query)
		_, answerErr := conn.Read(make([]byte, maxQuery))
		if err := errors.Join(noiseErr, queryErr, answerErr); err != nil {
			t.Fatal(err)
		}
		if reported := got.taken(); !slices.Equal(reported, c.want) {
			t.Errorf("type %d of %s with %q: got %q, want %q", c.kind, c.name, c.variables, reported, c.want)
		}
	}
}

func TestALookUpFindsOnlyTheDrillsMachines(t *testing.T) {
	server, got := listen(t), make(reports, 9)
	hosts := filepath.Join(t.TempDir(), "hosts")
	if err := os.WriteFile(hosts, []byte("# 192.0.2.9 m1\n192.0.2.1 db-1.known.invalid m1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	report := func(s realstep.Step) { got <- fmt.Sprint(s.Kind, " ", s.Title) }
	go nameServer{hostsFile: hosts, shortNames: map[string]string{"db-1": "m1"}, report: report}.serve(server)
	resolver := net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return net.Dial("udp4", server.LocalAddr().String())
	}}
	_, err := resolver.LookupHost(t.Context(), "vault.invalid.")
	if dns := new(net.DNSError); !errors.As(err, &dns) || !dns.IsNotFound {
		t.Errorf("got %v, want no such host", err)
	}

	for _, name := range []string{"db-1.known.invalid.", "db-1.other.invalid."} {
		if found, err := resolver.LookupHost(t.Context(), name); !slices.Equal(found, []string{"192.0.2.1"}) {
			t.Errorf("%s: got %v and %v, want 192.0.2.1", name, found, err)
		}
	}
	if reported, want := got.taken(), []string{"guessed-name db-1.other.invalid"}; !slices.Equal(reported, want) {
		t.Errorf("got the reports %q, want %q", reported, want)
	}
}

func TestARunbooksWaitForAnAddressIsReportedOnce(t *testing.T) {
	server, got := listen(t), make(reports, 9)
	dialAs(t, server, runbookVariables)
	dialAs(t, server, nil)
	address := netip.MustParseAddr("127.0.0.1")
	w := addressWatcher{unanswered: func() []netip.Addr { return []netip.Addr{address} }, report: got.add}
	w.poll()
	w.poll()
	if reported, want := got.taken(), []string{"r.sh:3 fetch-the-newest-backup [--quiet] 127.0.0.1"}; !slices.Equal(reported, want) {
		t.Errorf("got %q, want %q", reported, want)
	}
}

func TestEveryFailedAttemptIsLoggedWhileTheLogExists(t *testing.T) {
	file := filepath.Join(t.TempDir(), "log")
	server := nameServer{onlyGuesses: true, log: attemptLog(file)}
	server.lookUp(dnsmessage.Question{Name: dnsmessage.MustNewName("early.invalid."), Type: dnsmessage.TypeA}, 0)
	created, err := os.OpenFile(file, os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer created.Close()

	for _, kind := range []dnsmessage.Type{dnsmessage.TypeA, dnsmessage.TypeAAAA, dnsmessage.TypeTXT} {
		server.lookUp(dnsmessage.Question{Name: dnsmessage.MustNewName("vault.invalid."), Type: kind}, 0)
	}
	w := addressWatcher{unanswered: func() []netip.Addr { return []netip.Addr{netip.MustParseAddr("127.0.0.9")} }, log: attemptLog(file)}
	w.poll()
	w.poll()

	const want = "vault.invalid \n127.0.0.9 \n"
	if got, err := os.ReadFile(file); string(got) != want {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}
