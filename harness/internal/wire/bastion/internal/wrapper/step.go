//go:build unix

package wrapper

import (
	"cmp"
	"fmt"
	"os"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/unixsocket"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// hostSocket is the drill's control socket in system containers and on the workstation. It equals realhost.BastionSocket.
const hostSocket = "/run/firedrill/bastion.sock"

// exitRefused is bastion.CodeRefused.
const exitRefused = 1

// Socket returns the path of the bastion's socket.
func Socket() string { return cmp.Or(os.Getenv(realstep.SocketVariable), hostSocket) }

// Step announces a step to the drill, calls run unless the drill refuses the step, and reports the result. If no drill is
// reachable, it only calls run.
func Step(s realstep.Step, run func() realstep.Result) (code int) {
	conn, err := unixsocket.Dial(Socket())
	if err != nil {
		return run().Code
	}
	s.Place = os.Getenv(realstep.PlaceVariable)
	end, refusal := realstep.Begin(conn, os.Getenv(realstep.ByVariable), s)
	if refusal != "" {
		fmt.Fprintln(os.Stderr, "firedrill:", refusal)
		return exitRefused
	}
	result := run()
	if end != nil {
		end(result)
	}
	return result.Code
}
