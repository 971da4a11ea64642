package debianhosts

import (
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// editContainers applies an edit to the /etc/hosts of Docker's containers. Each file keeps its inode, because it is mounted.
const editContainers = `for file in /var/lib/docker/containers/*/hosts; do
if test -e "$file"; then cp "$file" /run/firedrill/hosts && %s /run/firedrill/hosts && cat /run/firedrill/hosts >"$file"; fi
done`

// AfterMove makes the hosts' names resolve to their new addresses, as DNS would, and waits until sshd listens there.
func (p *Provider) AfterMove(ctx context.Context, hosts []harness.Host, _ string) error {
	workstation, err := p.Workstation(ctx)
	if err != nil {
		return err
	}
	var edit strings.Builder
	edit.WriteString("sed -i")
	for _, h := range hosts {
		change := p.site.Hosts.Moved(h.Name())
		fmt.Fprintf(&edit, " -e 's/^%s /%s /'", regexp.QuoteMeta(change.From), change.To)
	}
	if err := supervisor.Run(ctx, workstation, edit.String()+" /etc/hosts"); err != nil {
		return err
	}
	return crew.Do(slices.Concat(hosts, p.site.Hosts.Others()), func(h harness.Host) error {
		return errors.Join(supervisor.Run(ctx, h, edit.String()+" /etc/hosts"), supervisor.Run(ctx, h, fmt.Sprintf(editContainers, edit.String())), p.awaitSSH(ctx, h))
	})
}

// awaitSSH waits until a host's sshd listens at the host's address.
func (p *Provider) awaitSSH(ctx context.Context, h harness.Host) error {
	address := net.JoinHostPort(h.PeerAddress(), fmt.Sprint(p.layout.SSHPort))
	return wait.Until(ctx, wait.Often, "sshd on "+h.Name()+" listens at "+address, func(ctx context.Context) (bool, string) {
		conn, err := h.Dial(ctx, address)
		if err != nil {
			return false, err.Error()
		}
		_ = conn.Close() // it has answered
		return true, ""
	})
}
