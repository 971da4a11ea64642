package bootstrap

import (
	"context"
	"encoding/json"
	"net/http"
	"os"
	"time"

	"go.etcd.io/etcd/api/v3/version"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// awaitJoinable waits until a member serves requests and reports a cluster version, because a new member exits if it joins
// before that version is set. The leader normally sets the version right after its first commit, but if it misses that
// notification, its next attempt is 4 s later (isCompatibleWithVers and monitorClusterVersions in etcd's server/etcdserver).
func awaitJoinable(ctx context.Context, member observe.Target) error {
	if err := wait.Until(ctx, wait.Often, member.Host+" serves requests", func(ctx context.Context) (bool, string) {
		view := observe.Members(ctx, []observe.Target{member})[0]
		return view.Serves, view.Error + view.ServeError
	}); err != nil {
		return err
	}
	return awaitClusterVersion(ctx, member)
}

// awaitClusterVersion polls the member's /version until the cluster version is decided. It returns at once if that endpoint is
// unavailable, because the port may serve only gRPC.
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
	return wait.Until(ctx, wait.Often, member.Host+" reports the cluster version", func(context.Context) (bool, string) {
		resp, err := client.Do(req)
		if err != nil {
			return !os.IsTimeout(err), err.Error()
		}
		defer resp.Body.Close()
		var said version.Versions
		return json.NewDecoder(resp.Body).Decode(&said) != nil || said.Cluster != "not_decided", said.Cluster
	})
}
