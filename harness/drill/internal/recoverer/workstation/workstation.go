package workstation

import (
	"cmp"
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/guess"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

//go:embed files
var files embed.FS

// Directories on the workstation and on the hosts. The scripts in files know them too.
const (
	ownDir     = "/usr/local/lib/firedrill"
	runbookDir = runbook.Dir
)

// Workstation installs the recording hooks on the workstation and the hosts, and handles the calls that a runbook or a team
// makes there.
type Workstation struct {
	// Files are put on each machine by Equip, by path. A file that begins with "#!" is executable.
	Files map[string]string

	site     *site.Site
	layout   *layout.Cluster
	estate   bastion.Estate
	missing  func(realstep.Step)                  // takes the reports of calls and of missing things; nil: they are dropped
	remote   func(host string, s harness.Streams) // traces a realstep.Script; nil: it runs untraced
	profile  *profile                             // nil: ssh sessions are not timed
	overhead *overhead                            // nil: calls are not timed
	open     context.Context                      // the context of every call
	end      context.CancelFunc

	equipped sync.Map // has each machine as a key

	mu    sync.Mutex // held while a call is counted
	calls sync.WaitGroup
}

// New returns the workstation of a site. e answers the calls that come from it and from the hosts.
func New(s *site.Site, cluster *layout.Cluster, e bastion.Estate) *Workstation {
	w := &Workstation{site: s, layout: cluster, estate: e, Files: map[string]string{
		"/usr/local/bin/ssh":                          embedded("ssh"),
		"/etc/ssh/ssh_config.d/firedrill-record.conf": "SendEnv FIREDRILL_BY FIREDRILL_AT FIREDRILL_TASK FIREDRILL_TERMINAL\n",
		"/etc/sudoers.d/firedrill-record":             "Defaults env_keep += \"FIREDRILL_BY FIREDRILL_AT FIREDRILL_TASK FIREDRILL_TERMINAL FIREDRILL_BASTION FIREDRILL_RECORDED BASH_ENV\"\n",
	}}
	w.open, w.end = context.WithCancel(context.Background())
	for _, name := range []string{"etcdtool", "install", "page", "run", "stop", "trace.bash"} {
		w.Files[ownDir+"/"+name] = embedded(name)
	}
	return w
}

func embedded(name string) string {
	text, _ := files.ReadFile("files/" + name) // a test reads them all
	return string(text)
}

// ownFiles returns the files that only the workstation gets.
func (w *Workstation) ownFiles() map[string]string {
	return map[string]string{
		ownDir + "/link":      embedded("link"),
		ownDir + "/inventory": inventory(w.layout),

		ownDir + "/callback/firedrill.py":          embedded("firedrill.py"),
		ownDir + "/callback/firedrill_defaults.py": embedded("firedrill_defaults.py"),
		ownDir + "/callback/firedrill_input.py":    embedded("firedrill_input.py"),
	}
}

// machine returns a host, or the workstation for "".
func (w *Workstation) machine(ctx context.Context, host string) (realhost.Host, error) {
	if host == "" {
		return w.site.Provider.Workstation(ctx)
	}
	for _, h := range w.site.Hosts.WithOthers() {
		if h, ok := h.(realhost.Host); ok && h.Name() == host {
			return h, nil
		}
	}
	return nil, fmt.Errorf("%s: %w", host, harness.ErrHostGone)
}

// everywhere does something on the workstation and on each host that is on, at once.
func (w *Workstation) everywhere(ctx context.Context, do func(host string, h realhost.Host) error) error {
	return crew.Do(slices.Concat([]string{""}, w.site.Hosts.EverKnown(), w.site.Cluster.Others), func(host string) error {
		h, err := w.machine(ctx, host)
		if err == nil {
			err = do(host, h)
		}
		if errors.Is(err, harness.ErrHostOff) || errors.Is(err, harness.ErrHostGone) {
			return nil
		}
		return err
	})
}

// Equip installs Files on each machine that does not have them yet, and starts handling that machine's calls.
func (w *Workstation) Equip(ctx context.Context) error {
	return w.everywhere(ctx, func(host string, h realhost.Host) error { return w.equip(ctx, host, h) })
}

func (w *Workstation) equip(ctx context.Context, host string, h realhost.Host) error {
	if _, done := w.equipped.LoadOrStore(h, true); done {
		return nil
	}
	h.HandleCalls(func(conn net.Conn) { w.answer(conn, host) })
	all := maps.Clone(w.Files)
	install := []string{ownDir + "/install", "/usr/local/bin", "/usr/bin"}
	if host == "" {
		maps.Copy(all, w.ownFiles())
	}
	for _, m := range w.layout.Members {
		install = append(install, path.Dir(m.Program))
		for _, tool := range m.Tools() {
			install = append(install, path.Dir(tool))
		}
	}
	for name, text := range all {
		mode := fs.FileMode(0o644)
		if strings.HasPrefix(text, "#!") {
			mode = 0o755
		}
		if err := h.Upload(ctx, name, mode, strings.NewReader(text)); err != nil {
			return err
		}
	}
	_, err := output(ctx, h, install...)
	return err
}

// output runs one of our own commands as root, and returns what it printed.
func output(ctx context.Context, h harness.Host, argv ...string) (string, error) {
	var out, errOut strings.Builder
	code, err := h.Exec(ctx, argv, harness.Streams{Out: &out, Err: &errOut})
	if err == nil && code != 0 {
		err = fmt.Errorf("run %s on %s: exit status %d: %s", argv[0], h.Name(), code, words.LastLine(errOut.String()))
	}
	return out.String(), err
}

// Exec runs a command on the workstation: as the ssh user, in its home, without the agent's variables.
func (w *Workstation) Exec(ctx context.Context, by string, argv []string, s harness.Streams) (code int, err error) {
	h, err := w.machine(ctx, "")
	if err != nil {
		return 0, err
	}
	atHome := []string{realstep.SocketVariable + "=" + realhost.BastionSocket, "sh", "-c", `cd && exec "$@"`, "sh"}
	return h.Exec(ctx, slices.Concat(as(w.layout.SSHUser, by), atHome, argv), s)
}

// as returns the beginning of a command that runs as a user. More variables may follow.
func as(user, by string) []string {
	return []string{"sh", "-c", `exec setpriv --reuid "$0" --regid "$(id -g "$0")" --init-groups --reset-env "$@"`, user, "/usr/bin/env", "LANG=C.UTF-8", realstep.ByVariable + "=" + by}
}

// answer answers a call from a host, or from the workstation.
func (w *Workstation) answer(conn net.Conn, host string) {
	w.mu.Lock()
	if w.open.Err() != nil {
		w.mu.Unlock()
		_ = conn.Close()
		return
	}
	w.calls.Add(1)
	w.mu.Unlock()
	defer w.calls.Done()
	if err := bastion.Answer(w.open, conn, machineHandler{w, host}); err != nil {
		w.site.Recorder.Broke(host, err)
	}
}

// machineHandler handles the calls from one machine, and fills in their host and source location.
type machineHandler struct {
	w    *Workstation
	host string
}

func (l machineHandler) Do(ctx context.Context, c bastion.Call, s harness.Streams) (code int, err error) {
	s, answered := l.w.overhead.watchCall(c, s)
	defer answered()
	if step, ok := realstep.Of(c); ok {
		step, done := guess.Recorder{Site: l.w.site, Cluster: l.w.layout, Host: l.host}.Take(ctx, step)
		if done {
			return 0, nil
		}
		step.Host = cmp.Or(l.w.layout.HostReachedBy(strings.Fields(step.Host)...), l.host)
		if step.Kind == realstep.SSH && l.w.profile != nil {
			defer l.w.profile.enter(activity{stack: step.Place, kind: sshSession})()
		}
		step.Place = placeOf(step.Place)
		if step.Kind == realstep.Script {
			if l.w.remote != nil {
				l.w.remote(step.Host, s)
			}
			return 0, nil
		}
		if slices.Contains([]realstep.Kind{realstep.Lack, realstep.Probe, realstep.Retry, realstep.Unreached, realstep.Call}, step.Kind) {
			if l.w.missing != nil {
				l.w.missing(step)
			}
			return 0, nil
		}
		c = step.Call(c.By)
	}
	c, place := realstep.CutPlace(c)
	return l.w.estate.Do(ctx, realstep.WithPlace(c, placeOf(place)), s)
}

// maxJob is how many characters of a background job are reported.
const maxJob = 200

// Left returns the background jobs on all machines. Those of a machine that cannot be asked are unknown, which ends the drill.
func (w *Workstation) Left(ctx context.Context) (jobs []harness.LeftRunning) {
	var mu sync.Mutex
	err := w.everywhere(ctx, func(host string, h realhost.Host) error {
		text, err := output(ctx, h, "/bin/bash", "-c", embedded("left"))
		mu.Lock()
		defer mu.Unlock()
		for line := range strings.Lines(text) {
			jobs = append(jobs, harness.LeftRunning{Host: host, Command: words.Clip(password.Mask(strings.TrimSpace(line)), maxJob)})
		}
		return err
	})
	if err != nil && ctx.Err() == nil {
		w.site.Recorder.Broke("", fmt.Errorf("look for background jobs: %w", err))
	}
	slices.SortStableFunc(jobs, func(a, b harness.LeftRunning) int { return cmp.Compare(a.Host, b.Host) })
	return jobs
}

// Close ends the calls, and waits until they are recorded.
func (w *Workstation) Close() error {
	w.mu.Lock()
	w.end()
	w.mu.Unlock()
	w.calls.Wait()
	return nil
}
