package realnodes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/kubeobserve"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// tokenTimeout is how long an API server may refuse a valid token, because its cache does not have the service account yet.
const tokenTimeout = 15 * time.Second

// issueToken returns a token of a service account that every API server accepts.
func (p *Provider) issueToken(ctx context.Context) (token *kubeobserve.Token, err error) {
	for _, h := range p.site.Hosts.Present() {
		if token, err = p.tokenFor(ctx, h, token); err != nil {
			return nil, fmt.Errorf("kube-apiserver on %s %w", h.Name(), err)
		}
	}
	return token, nil
}

// tokenFor waits until a host's API server accepts a token, and returns it. If token is nil, that server issues one.
func (p *Provider) tokenFor(ctx context.Context, h harness.Host, token *kubeobserve.Token) (_ *kubeobserve.Token, err error) {
	n := newNode(ctx, h, p.nodeName(h), adminConf, time.Now())
	defer n.close()
	if n.apiErr != nil {
		return nil, n.apiErr
	}
	if token == nil {
		if token, err = n.api.IssueToken(ctx); err != nil {
			return nil, err
		}
	}
	retries, cancel := context.WithTimeout(ctx, tokenTimeout)
	defer cancel()
	for {
		if err = n.api.Accepts(ctx, token); err == nil || wait.For(retries, time.Second) != nil {
			return token, err
		}
	}
}

// tryToken records in view whether the node's working API server accepts the token.
func (n *node) tryToken(ctx context.Context, token *kubeobserve.Token, view *harness.NodeView) {
	err := n.api.Accepts(ctx, token)
	view.RefusesToken = errors.Is(err, kubeobserve.ErrTokenRefused)
	if !view.RefusesToken {
		view.APIServer = textOf(err)
	}
}

// onlyRefusesToken reports whether the nodes have worked for a while, except that an API server refuses the token.
func (w *watch) onlyRefusesToken(view harness.NodesView) bool {
	view.Nodes = slices.Clone(view.Nodes)
	for i := range view.Nodes {
		view.Nodes[i].RefusesToken = false
	}
	if !view.Works() {
		w.worksSince = time.Time{}
		return false
	}
	if w.worksSince.IsZero() {
		w.worksSince = time.Now()
	}
	return time.Since(w.worksSince) > tokenTimeout
}
