package bootstrap

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"go.etcd.io/etcd/api/v3/version"

	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
	"github.com/etcd-firedrill/firedrill/harness/observe"
)

// awaitClusterVersion waits while a serving member says that its cluster has no version, because an etcd that joins then
// exits. A leader that misses its first commit decides the version 4 s later (isCompatibleWithVers and
// monitorClusterVersions in etcd's server/etcdserver). It does not wait for a port that serves only gRPC.
func awaitClusterVersion(ctx context.Context, member observe.Target) error {
	url := "http://" + member.Endpoint + "/version"
	if member.TLS != nil {
		url = "https://" + member.Endpoint + "/version"
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		return err
	}
	client := http.Client{Transport: &http.Transport{TLSClientConfig: member.TLS, DisableKeepAlives: true}, Timeout: 2 * time.Second}
	return wait.Until(ctx, wait.Often, member.Host+" knows the cluster's version", func(context.Context) (bool, string) {
		var said version.Versions
		if resp, err := client.Do(req); err == nil {
			defer resp.Body.Close()
			_ = json.NewDecoder(resp.Body).Decode(&said) // any other answer is no reason to wait
		}
		return said.Cluster != "not_decided", said.Cluster
	})
}
