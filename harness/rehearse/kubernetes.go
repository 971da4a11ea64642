package rehearse

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/kubernetes/programs"
	"github.com/etcd-firedrill/firedrill/harness/rehearse/internal/apiserver"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// apiServerSeen holds the API server and its answers.
type apiServerSeen struct {
	server   *apiserver.Server // nil without --kubernetes
	readable harness.Result
}

// prepareAPIServer refuses --kubernetes unless there is a kube-apiserver, and it can be isolated.
func (r *rehearsal) prepareAPIServer(ctx context.Context) (err error) {
	dir := r.o.KubernetesBin // it need not have the other programs
	if r.o.Kubernetes && dir == "" {
		dir, err = programs.Find(ctx, "", func(format string, args ...any) { r.say(harness.StepEvent, "", format, args...) })
	}
	if r.o.Kubernetes && err == nil {
		r.seen.apiServer.server, err = apiserver.New(ctx, dir+"/"+programs.APIServer, r.o.EncryptionConfig)
	}
	return err
}

// withAPIServer reads every object through the API server, if there is one, and calls next while that still runs.
func (r *rehearsal) withAPIServer(ctx context.Context, next func(context.Context) error) (err error) {
	server := r.seen.apiServer.server
	if server == nil {
		return next(ctx)
	}
	var etcdTLS map[string][]byte
	if r.authority != nil {
		etcdTLS = map[string][]byte{"etcd-ca.crt": r.authority.CertPEM(), "etcd.crt": r.certificate.CertPEM(), "etcd.key": r.certificate.KeyPEM()}
	}
	r.say(harness.StepEvent, "", "reading every object through kube-apiserver %s", server.Version)
	if failed := server.Serve(ctx, r.client.Targets(r.members[0])[0], etcdTLS, r.report.Snapshot.Revision, func(resources map[string]*apiserver.Resource) {
		r.report.Kubernetes = &reports.RehearsedKubernetes{Version: server.Version}
		r.report.Kubernetes.Resources, r.seen.apiServer.readable = judgeObjects(resources)
		if err = next(ctx); r.seen.verified.Verdict == harness.Violated && server.Exited.Load() {
			r.seen.verified = result(harness.Inconclusive, "%s; the API server had exited and was restarted", r.seen.verified.Detail)
		}
	}); failed != nil {
		r.seen.apiServer.readable = result(harness.Inconclusive, "not tried: %s", escaped(failed.Error()))
		r.seen.verified = r.seen.apiServer.readable
	}
	return cmp.Or(err, context.Cause(ctx))
}

var plurals = strings.NewReplacer("sss", "sses", "tss", "ts", "cys", "cies") // Ingresses, Endpoints, NetworkPolicies

// judgeObjects returns the report's rows and the finding. An object that was not tried leaves that inconclusive.
func judgeObjects(resources map[string]*apiserver.Resource) ([]reports.RehearsedResource, harness.Result) {
	rows, found := []reports.RehearsedResource{}, harness.Result{Verdict: heldIf(len(resources) > 0)}
	var readable, kinds, notTried int64
	var unreadable []string
	for _, r := range slices.SortedFunc(maps.Values(resources), func(a, b *apiserver.Resource) int { return cmp.Compare(a.Name, b.Name) }) {
		row := reports.RehearsedResource{Resource: escaped(r.Name), Readable: r.Outcomes[apiserver.Readable], Unreadable: r.Outcomes[apiserver.Unreadable]}
		delete(r.Outcomes, apiserver.Readable)
		reasons := slices.Sorted(maps.Keys(r.Outcomes))
		for _, why := range reasons {
			if why == apiserver.Unreadable {
				unreadable = append(unreadable, plurals.Replace(words.Count(row.Unreadable, r.Kind)))
			} else {
				row.NotTried += r.Outcomes[why]
			}
		}
		row.Reason = strings.Join(reasons, "; ")
		rows, readable, kinds, notTried = append(rows, row), readable+row.Readable, kinds+min(row.Readable, 1), notTried+row.NotTried
	}
	found.Detail = words.Count(readable, "object") + " of " + words.Count(kinds, "kind") + " can be read"
	if notTried > 0 {
		found.Verdict, found.Detail = harness.Inconclusive, found.Detail+"; "+words.Number(notTried)+" not tried"
	}
	if len(unreadable) > 0 {
		found.Verdict, found.Detail = harness.Violated, found.Detail+"; "+words.Few(unreadable, 5, len(unreadable))+" cannot"
	}
	return rows, found
}

func (r *rehearsal) kubernetesPromises(promise promiseFunc) {
	if _, _, _, unserved := r.obstacles(); r.o.Kubernetes {
		promise("objects-readable", "The backup has objects of Kubernetes, and a kube-apiserver reads all of them.", unserved, func() harness.Result { return r.seen.apiServer.readable })
	}
}
