//go:build linux

package unreached

import (
	"context"
	"net"
	"net/netip"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

const (
	// pollInterval is much shorter than the kernel's 3 s of ARP retries, and than the usual timeouts of programs.
	pollInterval = 200 * time.Millisecond
	// reportTimeout is shorter than the 5 s timeout of a DNS lookup.
	reportTimeout = 3 * time.Second
	// maxArgs is how many characters of a program's arguments are reported.
	maxArgs = 16000
)

// Start begins reporting unreachable names and addresses to the drill, until ctx is done. If it returns an error, the DNS
// server is not running: names are not reported, but lookups still fail at once.
func Start(ctx context.Context) error {
	w := addressWatcher{unanswered: unanswered, own: addressesIn("/etc/hosts"), report: report}
	go wait.Repeat(ctx, pollInterval, func(context.Context) { w.poll() })
	conn, err := net.ListenUDP("udp4", net.UDPAddrFromAddrPort(netip.MustParseAddrPort(realhost.NameServer+":53")))
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	go serveNames(conn, report)
	return nil
}

// report tells the drill that a process cannot reach a name or an address, and waits until that is recorded.
func report(p process, name string) {
	conn, err := net.Dial("unix", realhost.BastionSocket)
	if err != nil {
		return // the machine shuts down
	}
	_ = conn.SetDeadline(time.Now().Add(reportTimeout)) // it fails only on a closed connection
	program, args := p.command()
	step := realstep.Step{Kind: realstep.Unreached, Place: p.place, Title: name, Key: program, Command: words.Clip(strings.Join(args, " "), maxArgs)}
	if end, _ := realstep.Begin(conn, "", step); end != nil {
		end(realstep.Result{})
	}
}
