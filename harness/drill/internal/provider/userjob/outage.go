package userjob

import (
	"context"
	"errors"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/parallel"
	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
)

// failingEtcdctl makes etcdctl exit with an error at once. With etcd stopped, it could wait for ever.
const failingEtcdctl = "ETCDCTL_COMMAND_TIMEOUT=1ns"

// tryInOutage runs the job while it can take no snapshot, as its scheduler would during a disaster. It returns a failure if
// that leaves no usable backup. a is the last attempt.
func (j *Job) tryInOutage(ctx context.Context, a attempt) (*harness.JobFailure, error) {
	if a.isDated() && a.rewrites(j.last) {
		return nil, nil // on the user's nodes, the files of earlier days would be left
	}
	hosts, err := j.hosts(ctx), wait.For(ctx, catchUp)
	for _, r := range parallel.Map(hosts, func(h jobHost) result { return j.start(ctx, h, conditions{env: []string{failingEtcdctl}}) }) {
		err = errors.Join(err, r.err)
	}
	if err := errors.Join(err, j.catalog.scan(ctx)); err != nil || len(hosts) == 0 || len(j.catalog.usable()) > 0 {
		return nil, err
	}
	f := &harness.JobFailure{Host: hosts[0].machine.Name(), InOutage: true, Problem: "destroys every backup if it runs while etcd is down"}
	hosts[0].locate(f)
	return f, nil
}
