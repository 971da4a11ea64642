package lifecycle

import (
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
)

// UnknownExit is an exit whose status nobody has seen.
var UnknownExit = harness.EtcdExit{Code: -1, Unknown: true}

// ExitOfContainer returns the exit for a container's status, which is 128+n if signal n has ended it.
func ExitOfContainer(code int) harness.EtcdExit {
	const bySignal = 128
	if code > bySignal {
		return harness.EtcdExit{Code: -1, Signal: syscall.Signal(code - bySignal).String()}
	}
	return harness.EtcdExit{Code: code}
}
