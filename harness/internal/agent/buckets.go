package agent

import (
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/s3server"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// dir is where the S3 objects are stored.
const dir = "/var/lib/firedrill-s3"

// serveBuckets serves the buckets for the life of the process.
func serveBuckets(s3 layout.S3) error {
	objects, err := s3server.New(dir, s3.Buckets...)
	if err != nil {
		return err
	}
	pair, err := tls.LoadX509KeyPair(realhost.S3PairPath, realhost.S3PairPath)
	if err != nil {
		return err
	}
	server := &http.Server{Handler: toPathStyle(s3, objects.AnyCredentialsHandler()), ReadHeaderTimeout: time.Minute}
	for port, scheme := range s3.Ports() {
		listener, err := net.Listen("tcp4", ":"+port)
		if err != nil {
			return fmt.Errorf("serve S3: %w", err)
		}
		if scheme == "https" {
			listener = tls.NewListener(listener, &tls.Config{Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS12})
		}
		go func() { _ = server.Serve(listener) }() // nothing closes the listener
	}
	return nil
}

// toPathStyle moves the name of a bucket from a request's host name into its path.
func toPathStyle(s3 layout.S3, next http.Handler) http.Handler {
	servers := s3.ServerNames()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host, _, _ := strings.Cut(r.Host, ":")
		for _, server := range servers {
			if bucket, ok := strings.CutSuffix(host, "."+server); ok && slices.Contains(s3.Buckets, bucket) {
				r.URL.Path = "/" + bucket + r.URL.Path
				r.URL.RawPath = ""
				break
			}
		}
		next.ServeHTTP(w, r)
	})
}
