package team

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/manual"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/workstation"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
)

//go:embed bashrc
var bashrc string

// atWorkstation implements seat for a team that reaches system containers from the workstation.
type atWorkstation struct {
	site        *site.Site
	layout      *layout.Cluster
	runbooks    workstation.TeamRunbooks
	recovery    *manual.Recovery
	workstation *workstation.Workstation // nil before open
}

func (w *atWorkstation) open(ctx context.Context, rules bastion.Estate) error {
	w.workstation = workstation.New(w.site, w.layout, rules)
	w.workstation.Files["/etc/bash.bashrc"] = bashrc
	w.recovery.Left = w.workstation.Left
	if err := w.workstation.Equip(ctx); err != nil {
		return err
	}
	return w.runbooks.CopyTo(ctx, w.workstation)
}

// prepare equips the hosts that have replaced the lost ones.
func (w *atWorkstation) prepare(ctx context.Context) error { return w.workstation.Equip(ctx) }

// needsPreparing reports whether a call uses ssh or the backups. Before prepare has run, new hosts do not record sessions, and
// the backups are not in place.
func (w *atWorkstation) needsPreparing(c bastion.Call) bool {
	line := command.Typed(c)
	names := func(location string) bool { return strings.Contains(line, strings.TrimSuffix(location, "/")) }
	return strings.Contains(line, "ssh ") || slices.ContainsFunc(w.layout.BackupLocations(), names)
}

func (w *atWorkstation) equipNewHost(ctx context.Context) error { return w.workstation.Equip(ctx) }

func (*atWorkstation) admit(c bastion.Call) error {
	if c.Verb == bastion.Env {
		return bastion.Refuse("the drill's environment variables are not available with --cluster: connect to the hosts by name")
	}
	return nil
}

func (*atWorkstation) kit(context.Context, manual.HostAPI, string) (operator.Kit, error) {
	return operator.Kit{Workstation: true}, nil
}

func (w *atWorkstation) exec(ctx context.Context, by string, argv []string, s harness.Streams) (int, error) {
	return w.workstation.Exec(ctx, by, argv, w.recovery.WatchTerminal(by, s, w.panes))
}

// hangUp sends SIGHUP to the processes of every terminal, and waits for them to exit. Closing the ssh session is not enough,
// because `sudo su` and tmux outlive it.
const hangUp = `ptys=$(ls -d /dev/pts/[0-9]* | cut -d/ -f3- | paste -sd,)
pkill -HUP -t "$ptys"
pkill -KILL -fx '(sudo )?su( -l?)?( [a-z]+)?'
timeout 2 pidwait -t "$ptys"
pkill -KILL -x 'tmux: server'`

// close ends the team's sessions, which would count as background jobs, and then its calls.
func (w *atWorkstation) close(ctx context.Context) error {
	if w.workstation == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, orderDeadline)
	defer cancel()
	// The workstation goes first, or an open ssh there would be recorded as failed.
	if h, err := w.site.Provider.Workstation(ctx); err == nil {
		_, _ = h.Exec(ctx, []string{"sh", "-c", hangUp}, harness.Streams{})
	}
	// A host that is off has no sessions, and the report lists any that are left.
	_ = w.site.Hosts.Everywhere(ctx, func(ctx context.Context, h harness.Host) error {
		_, _ = h.Exec(ctx, []string{"sh", "-c", hangUp}, harness.Streams{})
		return nil
	})
	return w.workstation.Close()
}

// The scripts of a shell. Their arguments are the link to its terminal, the rows, the columns and TERM.
const (
	// script(1) makes the terminal.
	inTerminal = `export TERM=$4 SHELL=/bin/bash; infocmp >/dev/null 2>&1 || TERM=xterm
exec script -qec "ln -sf \$(tty) $1; stty iutf8 rows $2 columns $3; exec bash -l" /dev/null`
	// Only an interactive bash records lines. Without a terminal it complains as it starts.
	withoutTerminal = `exec bash --noediting --rcfile <(echo 'exec 2>&9 9>&-; . /etc/profile') -i +H 9>&2 2>/dev/null`
	resizeTerminal  = `stty -F "$1" rows "$2" columns "$3"`
)

// runShell runs the caller's shell on the workstation.
func runShell(ctx context.Context, r request) error {
	if r.args[2] == "" {
		return r.runScript(ctx, withoutTerminal, r.optional(3))
	}
	return r.runScript(ctx, inTerminal, r.optional(3))
}

// resizeShell sets the size of the caller's terminal.
func resizeShell(ctx context.Context, r request) error {
	return r.runScript(ctx, resizeTerminal, r.optional(2))
}

// runScript runs one of these scripts for a session of the caller.
func (r request) runScript(ctx context.Context, script, session string) (err error) {
	link := fmt.Sprintf("/tmp/.terminal-%.8x", sha256.Sum256([]byte(r.by+"\n"+session)))
	*r.exitCode, err = r.calls.seat.exec(ctx, r.by, append([]string{"bash", "-c", script, "shell", link}, r.args...), r.streams)
	return err
}

func (w *atWorkstation) guide() guide {
	g := guide{backups: []string{w.layout.Backup + ", and older backups next to it", "They are copied here and to each host after the disaster."}}
	if w.layout.Job != nil || harness.InS3(w.layout.Backup) {
		g.backups = w.layout.BackupLocations()
	}
	for _, m := range w.layout.Members {
		_, endpoint := w.site.Hosts.URLs(m.Host)
		g.hosts = append(g.hosts, m.Hostname)
		g.endpoints = append(g.endpoints, endpoint)
	}
	for _, m := range w.layout.Others {
		g.hosts = append(g.hosts, m.Hostname)
	}
	g.runbooks = w.runbooks.Paths()
	g.outagePages = w.runbooks.OutagePages()
	g.login = "ssh " + g.hosts[0]
	line := "etcdctl endpoint status --endpoints " + g.endpoints[0]
	if tls := w.site.Provider.Member("m1").Operator; tls.CA != "" {
		line += fmt.Sprintf(" \\\n  --cacert %s \\\n  --cert %s \\\n  --key %s", tls.CA, tls.ClientCert, tls.ClientKey)
	}
	g.etcdctl = strings.Split(line, "\n")
	return g
}

func (w *atWorkstation) backupLocations() []string { return w.layout.BackupLocations() }
