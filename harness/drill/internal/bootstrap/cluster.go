package bootstrap

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Cluster creates the cluster on the hosts of a site.
type Cluster struct {
	Site *site.Site
	Plan Preload

	app       *app  // nil: the cluster has no authentication, or none yet
	preloaded int64 // the size of the initial data in bytes; SetQuota sets it

	runsEntrypoints atomic.Bool
	wasStarted      bool             // etcd has run on an empty volume
	first           *site.FirstStart // nil: no entrypoint has set etcd up
	ownHash         []byte           // of the password of site.OwnUser, the same for all members
}

// founders returns the hosts that the cluster is created on. Others are added to it.
func (c *Cluster) founders() []string {
	if c.Site.Cluster.Given.Grown {
		return c.Site.Cluster.Initial[:1]
	}
	return c.Site.Cluster.Initial
}

// Boot starts every etcd and waits until the cluster serves. An etcd that does not start now is a problem of
// firedrill or of the user, and not a finding.
func (c *Cluster) Boot(ctx context.Context) error {
	begun := c.Site.Recorder.Now()
	if err := c.Start(ctx); err != nil {
		return err
	}
	if err := c.awaitServing(ctx); err != nil {
		return err
	}
	c.Site.Recorder.Mark(harness.Booted)
	c.Site.Recorder.SayRoutine(harness.DrillEvent, "", "%s serving after %d ms", words.Count(len(c.Site.Cluster.Initial), "member"), (c.Site.Recorder.Now() - begun).Milliseconds())
	if err := c.confirmAge(ctx); err != nil {
		return err
	}
	if err := c.recordDroppedKeys(ctx); err != nil {
		return fmt.Errorf("look for the entrypoint's keys in the snapshot: %w", err)
	}
	if err := c.authenticate(ctx); err != nil {
		return err
	}
	return c.Site.Provider.FinishBirth(ctx) // last, because it starts the applications, which must meet etcd's authentication
}

// Start starts etcd on the hosts that the cluster is created on.
func (c *Cluster) Start(ctx context.Context) error {
	if err := c.uploadFiles(ctx); err != nil {
		return err
	}
	if err := c.reduceFirstQuota(ctx); err != nil {
		return err
	}
	return c.Site.Provider.StartFounders(ctx, c.founders(), c.startFirst)
}

// awaitServing adds the other members, and waits until all serve.
func (c *Cluster) awaitServing(ctx context.Context) error {
	for _, name := range c.Site.Cluster.Initial[len(c.founders()):] {
		if err := c.grow(ctx, name); err != nil {
			return err
		}
	}
	return c.awaitMembers(ctx, "the cluster serves its first request")
}

// awaitMembers waits until every member serves requests. condition describes the wait in a timeout error.
func (c *Cluster) awaitMembers(ctx context.Context, condition string) error {
	return wait.UntilOr(ctx, wait.Often, condition, func(ctx context.Context) (bool, string, error) {
		views := observe.Members(ctx, c.Site.Hosts.Targets())
		for _, v := range views {
			if v.Error != "" || !v.Serves {
				return false, fmt.Sprintf("%s: %s %s", v.Host, v.Error, v.ServeError), c.Site.Hosts.Everywhere(ctx, c.checkNotExited)
			}
		}
		return true, "", nil
	})
}

// ErrNoStart is wrapped by the error of Boot if an etcd has ended, and its supervisor does not start it again.
var ErrNoStart = errors.New("etcd does not start")

func (c *Cluster) checkNotExited(ctx context.Context, h harness.Host) error {
	if state, err := h.Etcd(ctx); err == nil && !state.Manifest && state.PID == 0 && state.LastExit != nil {
		c.Site.Recorder.WithholdExit(state.LastExit) // the host's exit event may not have arrived yet
		return fmt.Errorf("%w on %s: it %s", ErrNoStart, h.Name(), state.LastExit)
	}
	return nil
}

// startFirst starts etcd on a host for the first time.
func (c *Cluster) startFirst(ctx context.Context, name string) error {
	flags, _ := c.Site.Hosts.Flags(name)
	changes := c.Site.Provider.Member(name).Birth
	if c.Site.Cluster.Given.Grown {
		// Only while the cluster grows: otherwise etcd waits 5 s after each member. Later starts of
		// etcd use the flags without this one.
		changes = []string{"strict-reconfig-check=false"}
	}
	return supervisor.Start(ctx, c.Site.Hosts.Named(name), flags, changes...)
}

// grow adds a host's member to the cluster that runs on the first host. It adds a learner and promotes it, which is the
// quickest way to get a voting member.
func (c *Cluster) grow(ctx context.Context, name string) error {
	first := c.Site.Hosts.Named(c.Site.Cluster.Initial[0])
	etcdctl, err := c.Site.Hosts.Render("{{etcdctl name}} --command-timeout=2s member ", first.Name())
	if err != nil {
		return err
	}
	if err := awaitJoinable(ctx, c.Site.Hosts.Client().Targets(first)[0]); err != nil {
		return err
	}
	var id string
	peer, _ := c.Site.Hosts.URLs(name)
	if err := wait.Until(ctx, wait.Often, name+" is added", func(ctx context.Context) (bool, string) {
		out, err := first.Run(ctx, etcdctl+"add "+name+" --learner --peer-urls="+peer)
		if found := addedMember.FindStringSubmatch(out.Stdout); err == nil && found != nil {
			id = found[1]
		}
		return id != "", fmt.Sprintf("%v %s", err, out.Stderr)
	}); err != nil {
		return err
	}
	if err := c.startFirst(ctx, name); err != nil {
		return err
	}
	return wait.Until(ctx, wait.Often, name+" is promoted", func(ctx context.Context) (bool, string) {
		out, err := first.Run(ctx, etcdctl+"promote "+id)
		return err == nil && out.ExitCode == 0, fmt.Sprintf("%v %s", err, out.Stderr)
	})
}

var addedMember = lazyregexp.New(`Member +([0-9a-f]+) added`)

// uploadFiles puts the scenario's own files on the hosts' disks.
func (c *Cluster) uploadFiles(ctx context.Context) error {
	for _, f := range c.Site.Cluster.Given.Files {
		names, err := f.On.Select(c.Site.Cluster.Initial, "")
		if err != nil {
			return fmt.Errorf("install %s: %w", f.Path, err)
		}
		for _, name := range names {
			if err := c.Site.Hosts.Named(name).Upload(ctx, f.Path, 0o644, strings.NewReader(f.Text)); err != nil {
				return err
			}
		}
	}
	return nil
}
