package runtimetest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// The environment that makes a test binary a child harness.
const (
	childDrill = "FIREDRILL_CHILD_DRILL" // the drill's ID
	childEnds  = "FIREDRILL_CHILD_ENDS"  // "killed": the child waits to be killed; "closed": it closes its rack and exits
	// childServes is the prefix of the line in which the child prints its etcd's client address.
	childServes = "serves at "
)

// childLimit is how long a child may take until its etcd serves requests.
const childLimit = time.Minute

// Child runs the test binary as a helper process, if a spec started it as one. The helper is either a test program on a host,
// or a separate harness that starts one etcd, prints its address and waits to be killed. A helper exits with status 1 on
// failure. In any other process, Child does nothing and returns false.
func Child(newRuntime func() (harness.Runtime, error)) (ran bool) {
	if program(os.Args) {
		return true
	}
	drill := os.Getenv(childDrill)
	if drill == "" {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), childLimit)
	err := child(ctx, newRuntime, drill, os.Getenv(childEnds) == "closed")
	cancel()
	if err != nil {
		fmt.Fprintln(os.Stderr, "child harness:", err)
		os.Exit(1)
	}
	return true
}

// ChildEnv returns the environment for a child harness that closes its rack and exits once its etcd has acknowledged a write.
func ChildEnv(drill string) []string {
	return []string{childDrill + "=" + drill, childEnds + "=closed"}
}

func child(ctx context.Context, newRuntime func() (harness.Runtime, error), drill string, closes bool) (err error) {
	runtime, err := newRuntime()
	if err != nil {
		return err
	}
	rack, err := runtime.Build(ctx, drill)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, rack.Close(ctx, false)) }()
	host, err := rack.Provision(ctx, harness.HostSpec{Name: "m1"})
	if err != nil {
		return err
	}
	if err := order(ctx, host, flags(host, host)); err != nil {
		return err
	}
	if err := serving(ctx, host); err != nil {
		return err
	}
	out, err := host.Run(ctx, "mkdir -p /srv/locked/within && chmod 000 /srv/locked && rm -rf /tmp && mkdir /tmp && etcdctl version >/tmp/version && cat /tmp/version")
	if err != nil || !strings.Contains(out.Stdout, "etcdctl version") {
		return errors.Join(err, fmt.Errorf("run a script on m1: %+v", out))
	}
	fmt.Println(childServes + host.ClientAddress())
	if closes {
		return nil
	}
	_, err = io.Copy(io.Discard, os.Stdin) // until we are killed, or our parent was
	return err
}

// serving is like awaitServing, but does not use Gomega, which is not set up in a child process.
func serving(ctx context.Context, host harness.Host) error {
	return wait.Until(ctx, 20*time.Millisecond, "etcd on "+host.Name()+" serves", func(ctx context.Context) (bool, string) {
		err := put(ctx, host, "serving", host.Name())
		return err == nil, fmt.Sprint(err)
	})
}
