package manual

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// handlers carry out the operations of operation.Table, except those of a game day, which package team handles. The caller
// carries out a realstep.Step itself.
var handlers = map[string]func(context.Context, *request) error{
	bastion.List:     listHosts,
	bastion.Exec:     execCommand,
	bastion.Put:      putFile,
	bastion.Logs:     printLog,
	bastion.Start:    startEtcd,
	bastion.Stop:     stopEtcd,
	bastion.New:      orderHosts,
	bastion.On:       powerOn,
	bastion.Reboot:   reboot,
	bastion.Backups:  listBackups,
	bastion.Backup:   fetchBackup,
	bastion.Bundle:   fetchBundle,
	bastion.PutTree:  func(ctx context.Context, r *request) error { return r.host.UploadTree(ctx, r.args[1], r.in) },
	bastion.Get:      func(ctx context.Context, r *request) error { return r.host.Download(ctx, r.args[1], r.out) },
	bastion.GetTree:  func(ctx context.Context, r *request) error { return r.host.DownloadTree(ctx, r.args[1], r.out) },
	bastion.Off:      func(ctx context.Context, r *request) error { return r.host.PowerOff(ctx) },
	bastion.Announce: func(ctx context.Context, r *request) error { return r.recovery.announce(ctx, r.args) },
	bastion.Env:      printKit,
	bastion.Status: func(ctx context.Context, r *request) error {
		return bastion.PrintHost(r.out, r.recovery.Look(ctx, r.host), r.option)
	},
	bastion.Heal: func(ctx context.Context, r *request) error {
		out, err := harness.Heal{}.Do(ctx, r.site, r.host, "")
		fmt.Fprint(r.out, out.Stdout)
		return blameHarness(ctx, err)
	},
	bastion.Certify:           func(ctx context.Context, r *request) error { return r.print(r.site.Certify(ctx, r.host, r.args[1])) },
	bastion.RestartComponents: func(ctx context.Context, r *request) error { return r.site.RestartClients(ctx) },
	bastion.StopControllers:   func(ctx context.Context, r *request) error { return r.print(r.site.StopControllers(ctx)) },
	bastion.StartControllers: func(ctx context.Context, r *request) error {
		after, _ := time.ParseDuration(r.args[0]) // already validated by operation.Table
		return r.print(r.site.StartControllers(ctx, after))
	},
	"stop-api-servers":  func(ctx context.Context, r *request) error { return r.print(r.site.SwitchAPIServer(ctx, false)) },
	"start-api-servers": func(ctx context.Context, r *request) error { return r.print(r.site.SwitchAPIServer(ctx, true)) },
	bastion.Tool: func(_ context.Context, r *request) (err error) {
		r.exitCode, err = bastion.AwaitTool(harness.Streams{In: r.in, Out: r.out, Err: r.err})
		return err
	},
}

// request is one call, as its handler gets it.
type request struct {
	api      HostAPI
	site     *site.Site
	recorder *record.Recorder
	recovery *Recovery

	by       string
	args     []string
	option   bool         // --json or --follow
	host     harness.Host // the host named by args[0], if the operation takes one host
	in       io.Reader
	out, err io.Writer
	exitCode int // a handler may set it
}

// print prints a line, unless there is an error.
func (r *request) print(line string, err error) error {
	if err == nil {
		_, err = fmt.Fprintln(r.out, line)
	}
	return err
}

// handle passes a call to its handler.
func (a HostAPI) handle(ctx context.Context, c bastion.Call, s harness.Streams) (code int, err error) {
	if operation.Of(c.Verb).GameDay {
		return 0, fmt.Errorf("%w: this command works only on a game day", site.ErrMistake)
	}
	r := &request{
		api: a, site: a.site, recorder: a.recorder, recovery: a.recovery,
		by: c.By, args: c.Args, option: c.Option(), in: s.In, out: s.Out, err: s.Err,
	}
	if name := command.Host(c); name != "" {
		if r.host, err = a.host(name); err != nil {
			return 0, err
		}
	}
	err = handlers[c.Verb](ctx, r)
	return r.exitCode, err
}

// host returns a host that exists, whether it is on or off.
func (a HostAPI) host(name string) (harness.Host, error) {
	h := a.site.Hosts.Named(name)
	switch {
	case h != nil:
		return h, nil
	case slices.Contains(a.site.Cluster.Others, name):
		return nil, hint.Add(fmt.Errorf("%w: %s has no etcd", site.ErrMistake, name), "connect to the host with ssh")
	case slices.Contains(a.site.Hosts.EverKnown(), name):
		return nil, hint.Add(fmt.Errorf("%s: %w", name, harness.ErrHostGone), "run firedrill host new %s to create an empty host with that name", name)
	}
	return nil, hint.Add(fmt.Errorf("%w: there is no host %s", site.ErrMistake, name), "run firedrill host ls to list the hosts")
}

func printKit(ctx context.Context, r *request) error {
	kit, err := r.api.Kit(ctx, r.by)
	if err != nil {
		return err
	}
	return json.NewEncoder(r.out).Encode(kit)
}

// Kit returns the current environment for the shell or runbook of this name.
func (a HostAPI) Kit(ctx context.Context, by string) (operator.Kit, error) {
	if a.recovery.Observer != nil {
		if err := a.recovery.Observer.AwaitBegun(ctx); err != nil {
			return operator.Kit{}, err
		}
	}
	desk := a.recovery.Desk()
	if desk == nil {
		return operator.Kit{}, fmt.Errorf("%w: %s", site.ErrMistake, a.recovery.noDesk)
	}
	return desk.Kit(a.recovery.facts(ctx, desk, a.socket, by)), nil
}
