package workstation

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// printSockets prints a machine's TCP sockets. A kernel may lack IPv6.
const printSockets = `cat /proc/net/tcp && { [ ! -e /proc/net/tcp6 ] || cat /proc/net/tcp6; }`

// servedPorts returns the ports that listened before the fault or listen now. It returns nil if the former are not known, or if no
// sighting is of a port.
func (r *runner) servedPorts(ctx context.Context, seen []harness.Sighting) []string {
	isOfPort := func(s harness.Sighting) bool { return s.Missing.Kind == harness.LacksPort }
	if r.listening == nil || !slices.ContainsFunc(seen, isOfPort) {
		return nil
	}
	return slices.Concat(r.listening, r.workstation.listeningPorts(ctx))
}

// listeningPorts returns the TCP ports on which any machine listens, or nil if a machine cannot be asked.
func (w *Workstation) listeningPorts(ctx context.Context) (ports []string) {
	var mu sync.Mutex
	err := w.everywhere(ctx, func(_ string, h realhost.Host) error {
		table, err := output(ctx, h, "sh", "-c", printSockets)

		mu.Lock()
		defer mu.Unlock()
		ports = append(ports, listeningIn(table)...)
		return err
	})
	if err != nil {
		return nil
	}
	return ports
}

// listeningIn returns the ports of the listening sockets in /proc/net/tcp; see proc_pid_net(5).
func listeningIn(table string) (ports []string) {
	const localField, stateField, stateListen = 1, 3, "0A"
	for line := range strings.Lines(table) {
		fields := strings.Fields(line)
		if len(fields) <= stateField || fields[stateField] != stateListen {
			continue
		}
		_, digits, _ := strings.Cut(fields[localField], ":")
		if port, err := strconv.ParseUint(digits, 16, 16); err == nil {
			ports = append(ports, strconv.FormatUint(port, 10))
		}
	}
	return ports
}

// refusedLocally captures the address in etcdctl's error for a connection to its own machine.
var refusedLocally = lazyregexp.New(`dial tcp ((?:127\.[\d.]+|\[::1\]):\d+): connect: connection refused`)

// noteRefusedTool adds a sighting if etcdctl has failed because it expected etcd on the workstation.
func (r *runner) noteRefusedTool(step recorded) {
	record := step.record
	if record.Host != "" || record.Output.ExitCode == 0 || record.Kind == harness.StepBlock { // a block has the output of ssh too
		return
	}
	if found := refusedLocally.FindStringSubmatch(record.Output.Stderr); found != nil {
		s := step.sighting()
		s.Missing.Kind = harness.LacksPort
		s.Missing.Name = found[1]
		s.Program = "etcdctl"
		r.sightings.add(s)
	}
}
