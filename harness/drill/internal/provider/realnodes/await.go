package realnodes

import (
	"context"
	"fmt"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/kubeobserve"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

const (
	// maxWait covers a kubelet's longest back-off of 5 minutes, a start and an election.
	maxWait = 7 * time.Minute
	// maxIdle is how long the drill waits while no container starts or is about to. It covers a grace period of 30 s, a
	// leader's lease of 15 s, and the back-off of clients, which reaches a minute.
	maxIdle = 2 * time.Minute
	// maxFailures is how many times a control plane component can exit, with its dependencies available, before the drill stops
	// waiting.
	maxFailures = 2
)

// AwaitKubelets waits until each kubelet has applied etcd's manifest, and has tried to start an etcd that was down.
func (p *Provider) AwaitKubelets(ctx context.Context, hosts []harness.Host) {
	ctx, cancel := context.WithTimeout(ctx, maxWait)
	defer cancel()
	crew.Map(hosts, func(h harness.Host) error { // the checks report an etcd that does not start
		before, err := h.Etcd(ctx)
		if err != nil {
			return err
		}
		_, err = h.AwaitEtcd(ctx, "the kubelet has started etcd", func(now harness.EtcdState) bool {
			return !now.Outdated && (now.PID != 0 || !now.Manifest || now.Problem != "" || now.Starts > before.Starts)
		})
		return err
	})
}

// AwaitNodes waits until Kubernetes works or is stuck. It queries each API server with its own node's admin.conf, because a
// recovery may have replaced the CA.
func (p *Provider) AwaitNodes(ctx context.Context, hosts []harness.Host) *harness.NodesView {
	return p.await(ctx, hosts, adminConf)
}

func (p *Provider) await(ctx context.Context, hosts []harness.Host, kubeconfig string) *harness.NodesView {
	etcd, err := client.New(site.Endpoints(p.site.Hosts.Client().Targets(hosts...)), p.site.Certificates.TLS)
	if err != nil {
		return &harness.NodesView{Unsettled: err.Error()}
	}
	defer etcd.Close()
	w := &watch{etcd: etcd, prefix: p.layout.Kubernetes.Prefix, began: time.Now()}
	if p.token != nil && time.Until(p.token.Expires) > maxWait {
		w.token = p.token
	}
	for _, h := range hosts {
		n := newNode(ctx, h, p.nodeName(h), kubeconfig, w.began)
		defer n.close()
		w.nodes = append(w.nodes, n)
	}
	var view harness.NodesView
	err = wait.Until(ctx, 2*time.Second, "Kubernetes works on the nodes", func(ctx context.Context) (bool, string) {
		now := w.look(ctx)
		if ctx.Err() != nil {
			return false, ""
		}
		view = now
		return view.Works() || w.onlyRefusesToken(view) || w.isStuck(), ""
	})
	if err != nil {
		view.Unsettled = "the drill did not wait for Kubernetes"
	}
	return &view
}

// watch holds the state of one wait for Kubernetes to work on the nodes.
type watch struct {
	etcd   clientv3.KV
	prefix string
	began  time.Time
	nodes  []*node

	token      *kubeobserve.Token // nil if no token is tested
	worksSince time.Time          // since when the nodes have worked, ignoring the token; zero if they do not
}

// look asks every node once.
func (w *watch) look(ctx context.Context) harness.NodesView {
	view := harness.NodesView{Nodes: crew.Map(w.nodes, func(n *node) harness.NodeView { return n.look(ctx, w.etcd, w.prefix) })}
	view.Waited = time.Since(w.began)
	view.TokenTried = w.token != nil
	for i, n := range w.nodes {
		if w.token != nil && view.Nodes[i].APIServer == "" {
			n.tryToken(ctx, w.token, &view.Nodes[i])
		}
	}
	working := slices.IndexFunc(view.Nodes, func(n harness.NodeView) bool { return n.APIServer == "" })
	if working < 0 {
		return view
	}
	api := w.nodes[working].api
	deployment := fmt.Sprint("firedrill-", w.began.UnixMilli())
	for i, n := range w.nodes {
		view.Nodes[i].Node = textOf(n.tryKubelet(ctx, api, w.began))
		if i > working && view.Nodes[i].APIServer == "" {
			view.Nodes[i].APIServer = textOf(n.api.SharesKeysWith(ctx, api))
		}
	}
	view.Deployment = textOf(api.Schedules(ctx, deployment))
	if view.Works() {
		_ = api.Undeploy(ctx, deployment) // it has done its work
	}
	return view
}

func (w *watch) isStuck() bool {
	return time.Since(w.began) > maxWait || slices.ContainsFunc(w.nodes, (*node).keepsFailing) ||
		!slices.ContainsFunc(w.nodes, func(n *node) bool { return time.Since(n.active) < maxIdle })
}

func textOf(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}
