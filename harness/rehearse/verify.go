package rehearse

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/eviction"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/privatedir"
)

// verifyDeadline limits the time of the user's program. It grows with the snapshot; see scaled.
const verifyDeadline = 10 * time.Minute

// verify runs the --verify program with ETCDCTL_* variables that point to the restored cluster. Its exit code determines the
// result of the check.
func (r *rehearsal) verify(ctx context.Context) (err error) {
	if r.o.Verify == "" {
		return nil
	}

	limited, cancel := within(ctx, r.scaled(verifyDeadline))
	defer cancel()
	var endpoints []string
	for _, m := range r.members {
		endpoints = append(endpoints, m.verifyEndpoint())
	}

	var out bytes.Buffer
	program := exec.CommandContext(limited, r.o.Verify)
	private, err := privatedir.Create(r.report.ID)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, private.Remove()) }()
	dir := private.Path()
	login, err := r.etcdctlLogin(dir)
	if err != nil {
		return err
	}

	program.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "ETCDCTL_") }) // these refer to another cluster
	program.Env = append(append(program.Env, "ETCDCTL_ENDPOINTS="+strings.Join(endpoints, ",")), login...)
	if r.o.Kubernetes {
		program.Env = slices.DeleteFunc(program.Env, func(v string) bool { return strings.HasPrefix(v, "KUBERNETES_") || strings.HasPrefix(v, "HELM_KUBE") })
		program.Env = append(program.Env, "KUBECONFIG="+dir+"/kubeconfig", "KUBECACHEDIR="+dir) // the last value counts
		if err := os.WriteFile(dir+"/kubeconfig", r.seen.apiServer.server.Kubeconfig, 0o600); err != nil {
			return err
		}
	}

	program.Stdout = &out
	program.Stderr = &out
	program.WaitDelay = time.Second
	r.say(harness.StepEvent, "", "running %s", r.o.Verify)
	err = eviction.RunTethered(program)

	var exit *exec.ExitError
	switch {
	case err == nil, errors.Is(err, exec.ErrWaitDelay): // a background job may still have the output open
		r.seen.verified = result(harness.Held, "%s exited with status 0", r.o.Verify)
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case limited.Err() != nil:
		r.seen.verified = result(harness.Violated, "%s did not exit within %v", r.o.Verify, r.scaled(verifyDeadline))
	case errors.As(err, &exit):
		r.seen.verified = result(harness.Violated, "%s: %v; its last line: %s", r.o.Verify, err, r.quoteLastLine(out.String()))
		r.noteRefusedClients()
	default:
		return fmt.Errorf("run %s: %w", r.o.Verify, err)
	}
	return nil
}
