//go:build linux

package agent

import (
	"errors"
	"os"
	"os/user"
	"strconv"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/docker"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// startDockerProxy serves docker.ProxySocket, with the same permissions as dockerd's own socket.
func startDockerProxy() error {
	group, err := user.LookupGroup("docker")
	if err != nil {
		return nil // the host has no Docker
	}
	gid, err := strconv.Atoi(group.Gid)
	if err != nil {
		return err
	}
	clients, err := listen(docker.ProxySocket)
	if err != nil {
		return err
	}
	go realhost.Serve(clients, docker.ProxyWithoutCPULimits)
	return errors.Join(os.Chown(docker.ProxySocket, 0, gid), os.Chmod(docker.ProxySocket, 0o660))
}
