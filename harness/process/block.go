//go:build linux

package process

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Loopback blocks are 127.x.y.0/24 with x from firstOctet to lastOctet. This avoids 127.0.0.1, and also 127.0.1.1 and
// 127.0.0.53, which distributions use.
const (
	firstOctet, lastOctet = 16, 250
	// keeper is the last octet of the address on which a block's owner listens to reserve the block.
	keeper = 254
	// maxHosts is how many addresses a block has for hosts, .1 to .253.
	maxHosts = 253
	// blockAttempts limits the search for a free block. Blocks are picked at random from 60,000, so this many failures in a row
	// mean that none is free.
	blockAttempts = 64
)

// block is a range of loopback addresses reserved for one drill's hosts. It is reserved by listening on etcd's ports at the
// keeper address. Unlike a lock file, a listener works across users and base directories, is scoped to the network namespace
// like the addresses, and cannot outlive this process.
type block struct {
	prefix string // "127.20.3."
	holds  []net.Listener
}

func claimBlock(draw func() (prefix string)) (*block, error) {
	var last error
	for range blockAttempts {
		prefix := draw()
		holds, err := listenEtcdPorts(prefix + strconv.Itoa(keeper))
		if err == nil {
			return &block{prefix: prefix, holds: holds}, nil
		}
		last = err
		if !errors.Is(err, syscall.EADDRINUSE) {
			break
		}
	}
	advice := "check that the loopback interface is up: ip addr show lo"
	if errors.Is(last, syscall.EADDRINUSE) {
		advice = fmt.Sprintf("another program is listening on port %d or %d of all addresses (see ss -ltnp): stop it, or use --runtime container",
			harness.ClientPort, harness.PeerPort)
	}
	return nil, hint.Add(fmt.Errorf("claim a block of loopback addresses: %w", last), "%s", advice)
}

// anyPrefix returns the prefix of a random block.
func anyPrefix() string {
	return fmt.Sprintf("127.%d.%d.", firstOctet+rand.IntN(lastOctet-firstOctet+1), rand.IntN(256))
}

// address returns the block's nth host address, from 1.
func (b *block) address(n int) string { return b.prefix + strconv.Itoa(n) }

// vacant returns an error unless etcd's ports are free at an address.
func (b *block) vacant(address string) error {
	holds, err := listenEtcdPorts(address)
	return errors.Join(err, closeAll(holds))
}

func (b *block) release() error { return closeAll(b.holds) }

// listenEtcdPorts listens on etcd's client and peer ports. After an error, neither stays open.
func listenEtcdPorts(address string) ([]net.Listener, error) {
	var holds []net.Listener
	for _, port := range []int{harness.ClientPort, harness.PeerPort} {
		l, err := net.Listen("tcp4", net.JoinHostPort(address, strconv.Itoa(port)))
		if err != nil {
			return nil, errors.Join(err, closeAll(holds))
		}
		holds = append(holds, l)
	}
	return holds, nil
}

func closeAll(listeners []net.Listener) error {
	var errs []error
	for _, l := range listeners {
		errs = append(errs, l.Close())
	}
	return errors.Join(errs...)
}
