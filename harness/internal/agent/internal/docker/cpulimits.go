//go:build linux

package docker

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"net"
	"net/http"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

const (
	// engineSocket is where the host's dockerd listens.
	engineSocket = "/run/docker.sock"
	// ProxySocket is where the host's docker command sends the requests that may have a CPU limit.
	ProxySocket = realhost.RunDir + "/docker.sock"
)

// ProxyWithoutCPULimits connects a client to dockerd, and removes the CPU limit from its requests. On a host without cgroup
// controllers, dockerd discards every other limit, but refuses this one (verifyPlatformContainerResources in daemon/daemon_unix.go).
func ProxyWithoutCPULimits(client net.Conn) {
	dockerd, err := net.DialUnix("unix", nil, &net.UnixAddr{Name: engineSocket})
	if err != nil {
		return // the client reports the closed connection
	}
	defer dockerd.Close()

	go func() {
		_ = copyRequests(dockerd, bufio.NewReader(client)) // it ends when either side hangs up
		_ = dockerd.CloseWrite()
	}()
	_, _ = io.Copy(client, dockerd)
}

// setsLimits matches the API paths that take a container's resources.
var setsLimits = lazyregexp.New(`/containers/(create|[^/]+/update)$`)

// copyRequests copies HTTP requests without their CPU limits. After an upgrade, it copies the container's input.
func copyRequests(to io.Writer, from *bufio.Reader) error {
	for {
		req, err := http.ReadRequest(from)
		if err != nil {
			return err
		}
		if setsLimits.MatchString(req.URL.Path) {
			body, err := io.ReadAll(req.Body)
			if err != nil {
				return err
			}
			body = withoutCPULimit(body)
			req.Body = io.NopCloser(bytes.NewReader(body))
			req.ContentLength = int64(len(body))
		}
		if err := req.Write(to); err != nil {
			return err
		}
		if req.Header.Get("Upgrade") != "" {
			_, err := io.Copy(to, from)
			return err
		}
	}
}

// withoutCPULimit removes NanoCpus from a JSON object and from its HostConfig.
func withoutCPULimit(object []byte) []byte {
	var fields map[string]json.RawMessage
	if json.Unmarshal(object, &fields) != nil {
		return object // dockerd says what is wrong
	}
	delete(fields, "NanoCpus")
	if inner, ok := fields["HostConfig"]; ok {
		fields["HostConfig"] = withoutCPULimit(inner)
	}
	changed, _ := json.Marshal(fields) // they were just decoded
	return changed
}
