package tlsprobe

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// portKind describes one kind of etcd port: the setting that configures it, and a request that it serves (server/embed/serve.go
// and etcdhttp/peer.go).
type portKind struct{ setting, method, path, body string }

// The request bodies encode a serializable read of the key "\0", for gRPC and for the gRPC gateway. Metrics ports are not
// probed, because they serve no keys.
var (
	grpcPort    = portKind{"listen-client-urls", http.MethodPost, "/etcdserverpb.KV/Range", "\x00\x00\x00\x00\x05\x0a\x01\x00\x38\x01"}
	gatewayPort = portKind{"listen-client-http-urls", http.MethodPost, "/v3/kv/range", `{"key":"AA==","serializable":true}`}
	peerPort    = portKind{"listen-peer-urls", http.MethodGet, "/members", ""}
	ownAddress  = lazyregexp.New(`//(localhost|0\.0\.0\.0|\[::\]|):`)
)

// TryPorts sends a request without credentials to each client and peer TCP port in config, and reports which ports serve it.
func TryPorts(ctx context.Context, from harness.Host, config *etcdconfig.Config) (tries []harness.PortTry) {
	for _, kind := range []portKind{grpcPort, gatewayPort, peerPort} {
		for _, url := range config.List(kind.setting) {
			if strings.HasPrefix(url, "http") {
				try := harness.PortTry{Host: from.Name(), URL: url, Peer: kind == peerPort, Local: settings.Loopback(url)}
				try.Served, try.Error = kind.ask(ctx, from, ownAddress.ReplaceAllString(url, "//127.0.0.1:"))
				tries = append(tries, try)
			}
		}
	}
	return tries
}

// ask sends the request. If the port neither serves nor refuses it, unknown says why.
func (k portKind) ask(ctx context.Context, from harness.Host, url string) (served bool, unknown string) {
	var demanded atomic.Bool // etcd asks for a certificate only if it requires one (ServerConfig in client/pkg/transport)
	transport := &http.Transport{
		Protocols: new(http.Protocols), DisableKeepAlives: true,
		DialContext: func(_ context.Context, _, to string) (net.Conn, error) { return from.Dial(ctx, to) },
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true, GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			demanded.Store(true)
			return new(tls.Certificate), nil
		}},
	}
	transport.Protocols.SetHTTP2(k == grpcPort) // the default is HTTP/1
	transport.Protocols.SetUnencryptedHTTP2(k == grpcPort)
	req, err := http.NewRequestWithContext(ctx, k.method, url+k.path, strings.NewReader(k.body))
	if err != nil {
		return false, err.Error()
	}
	req.Header.Set("Content-Type", "application/grpc") // over HTTP/1 etcd ignores it
	resp, err := (&http.Client{Transport: transport, Timeout: 10 * time.Second}).Do(req)
	switch {
	case err != nil && demanded.Load():
		return false, ""
	case err != nil:
		return false, err.Error()
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body) // the trailer is available only after the body is read
	said := cmp.Or(resp.Header.Get("Grpc-Message"), resp.Trailer.Get("Grpc-Message"), string(body))
	served = resp.StatusCode == http.StatusOK && (k != grpcPort || resp.Trailer.Get("Grpc-Status") == "0")
	// A gateway may forward the request with the server's certificate, whose name then counts as the user (AuthInfoFromTLS).
	refused := strings.Contains(said, rpctypes.ErrUserEmpty.Error()) || strings.Contains(said, rpctypes.ErrPermissionDenied.Error())
	if served || refused || (k == gatewayPort && resp.StatusCode == http.StatusNotFound) {
		return served, ""
	}
	return false, fmt.Sprintf("it responded with %q", said)
}
