//go:build linux

package unreached

import (
	"context"
	"errors"
	"net"
	"strings"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	// pollInterval is much shorter than the kernel's 3 s of ARP retries, and than the usual timeouts of programs.
	pollInterval = 200 * time.Millisecond
	// maxArgs is how many characters of a program's arguments are reported.
	maxArgs = 16000
)

// Start begins reporting unreachable names and addresses to the drill, until ctx is done. If it returns an error, the DNS
// server is not running: names are not reported, but lookups still fail at once.
func Start(ctx context.Context, shortNames layout.ShortNames, report func(realstep.Step)) error {
	const hostsFile = "/etc/hosts"
	w := addressWatcher{unanswered: unanswered, own: addressesIn(hostsFile), report: report, log: realhost.UnreachedLog}
	go wait.Repeat(ctx, pollInterval, func(context.Context) { w.poll() })

	config := net.ListenConfig{Control: allowAbsentAddress}
	for _, address := range []string{realhost.NameServer, realhost.ContainerNameServer} {
		conn, err := config.ListenPacket(ctx, "udp4", address+":53")
		if err != nil {
			return err
		}
		context.AfterFunc(ctx, func() { _ = conn.Close() })
		server := nameServer{
			hostsFile: hostsFile, shortNames: shortNames, onlyGuesses: address == realhost.ContainerNameServer,
			report: report, log: realhost.UnreachedLog,
		}
		go server.serve(conn.(*net.UDPConn))
	}
	return nil
}

// allowAbsentAddress lets a socket listen at an address that the machine gets only when Docker starts: see ip(7).
func allowAbsentAddress(_, _ string, conn syscall.RawConn) error {
	var optionErr error
	err := conn.Control(func(fd uintptr) { optionErr = syscall.SetsockoptInt(int(fd), syscall.SOL_IP, syscall.IP_FREEBIND, 1) })
	return errors.Join(err, optionErr)
}

// unreached returns the report that a process cannot reach a name or an address.
func (p process) unreached(name string) realstep.Step {
	program, args := p.command()
	return realstep.Step{Kind: realstep.Unreached, Place: p.place, Title: name, Key: program, Command: words.Clip(strings.Join(args, " "), maxArgs)}
}
