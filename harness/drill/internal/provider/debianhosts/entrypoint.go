package debianhosts

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	// entrypointTimeout limits the start on an empty volume.
	entrypointTimeout = 2 * time.Minute
	// An entrypoint has finished when its etcd has run alone for aloneTime, or next to other processes for setupTime.
	aloneTime = 2 * time.Second
	setupTime = 30 * time.Second
	// maxSetupExits is how many temporary etcds an entrypoint may start. More are a crash loop.
	maxSetupExits = 3
	// firstStartLabel marks the networks that exist only for the start on an empty volume.
	firstStartLabel = "firedrill.first-start"
)

// startsEmptyFirst reports whether a program of the user runs with etcd, and gets a first start without data. A start script gets
// none if etcd cannot create its write-ahead log.
func (p *Provider) startsEmptyFirst() bool {
	needsData := slices.ContainsFunc(p.layout.Members, func(m layout.Member) bool { return m.LogIsMountPoint() })
	return slices.ContainsFunc(p.layout.Members, func(m layout.Member) bool {
		return (m.Container != nil && m.Container.HasEntrypoint) || (m.HasStartScript && !needsData)
	})
}

// setupProgram returns the term for that program.
func (p *Provider) setupProgram() string {
	if p.layout.Members[0].Container == nil {
		return "start script"
	}
	return "entrypoint"
}

// RunEntrypoints implements site.Installer. Many images and start scripts create users only if etcd has no data.
func (p *Provider) RunEntrypoints(ctx context.Context, start func(context.Context, string) error) (first *site.FirstStart, err error) {
	if !p.startsEmptyFirst() {
		return nil, nil
	}
	p.site.Recorder.Say(harness.DrillEvent, "", "starting etcd without data, so that its %s can set it up", p.setupProgram())
	hosts := p.site.Hosts
	startErr := wait.Within(ctx, p.site.Limit(entrypointTimeout), func(ctx context.Context) error {
		return hosts.Everywhere(ctx, func(ctx context.Context, h harness.Host) error { return p.startEmpty(ctx, h, start) })
	})

	if err := hosts.Everywhere(ctx, p.recordCrash); err != nil && startErr == nil {
		return nil, err
	}
	switch {
	case startErr == nil:
		if first, err = p.collectFirstStart(ctx); err != nil {
			return nil, err
		}
	case ctx.Err() != nil:
		return nil, startErr
	default: // the drill goes on, because the start with data explains what keeps etcd from running
		problem, _ := hint.Cut(startErr.Error())
		problem = p.site.Recorder.Output.Text(words.FirstLine(problem))
		p.site.Recorder.Say(harness.WarningEvent, "", "the start without data failed, so the drill tries again with data: %s", problem)
		p.recordIncompleteSetup("the " + p.setupProgram() + " did not finish its first start, without data")
	}
	return first, hosts.Everywhere(ctx, func(ctx context.Context, h harness.Host) error { return p.undoFirstStart(ctx, h, startErr != nil) })
}

// startEmpty starts a host's etcd without data, and waits for its entrypoint. The other services of its Compose project
// start later, with the drill's data.
func (p *Provider) startEmpty(ctx context.Context, h harness.Host, start func(context.Context, string) error) error {
	if err := h.Upload(ctx, realhost.UnreachedLog, 0o600, strings.NewReader("")); err != nil {
		return err
	}

	m := p.layoutOf(h.Name())
	c := m.Container
	if c != nil && c.DataMount != "" && c.DataMount != m.DataDir {
		// A new volume lacks this directory. It stays if it is a mount point, or has files of the user.
		if err := runBash(ctx, h, "rmdir "+words.Quote(m.DataDir)+" || true"); err != nil {
			return err
		}
	}

	var err error
	if c == nil || c.Siblings == nil {
		err = p.startWithStubs(ctx, h.Name(), start)
	} else if err = supervisor.Override(ctx, h, m.Birth); err == nil {
		err = runBash(ctx, h, startAloneScript(c))
	}
	if err != nil {
		return err
	}
	return p.awaitEntrypoint(ctx, h)
}

// startAloneScript returns a script that starts only etcd's service. It goes on if a network exists already.
func startAloneScript(c *layout.Container) string {
	var lines []string
	for _, name := range c.ScriptNetworks {
		lines = append(lines, fmt.Sprintf("%s network create --label %s %s", dockerProgram, firstStartLabel, words.Quote(name)))
	}
	lines = append(lines, c.ComposeCommand+" up -d "+words.Quote(c.Compose.Service))
	return strings.Join(lines, "\n")
}

// awaitEntrypoint waits until etcd serves requests, and nothing else happens in its container or its unit.
func (p *Provider) awaitEntrypoint(ctx context.Context, h harness.Host) error {
	var pid int
	var started, lastBusy time.Time
	return wait.UntilOr(ctx, hostPoll, "the "+p.setupProgram()+" on "+h.Name()+" has set etcd up", func(ctx context.Context) (bool, string, error) {
		state, err := h.Etcd(ctx)
		if err != nil {
			return false, "", err
		}
		if !state.Manifest || state.Exits > maxSetupExits {
			return false, "", fmt.Errorf("etcd does not keep running on %s: %s", h.Name(), state.Unit)
		}
		if _, err := p.hasAuth(ctx, h); err != nil || state.PID == 0 || state.PID != pid {
			pid = state.PID
			started = time.Now()
			lastBusy = started
			return false, "etcd does not serve requests, and " + state.Unit, nil
		}

		alone, err := p.etcdRunsAlone(ctx, h, pid)
		if err != nil {
			return false, "", fmt.Errorf("list the processes: %w", err)
		}
		if !alone {
			lastBusy = time.Now()
		}
		if time.Since(started) > setupTime {
			p.assumeOfSetup(fmt.Sprintf("the %s sets etcd up within %v", p.setupProgram(), setupTime))
			return true, "", nil
		}
		return time.Since(lastBusy) > aloneTime, "it is still running", nil
	})
}

// hasAuth asks a member whether authentication is enabled. It needs no credentials, but fails unless the member has a quorum.
func (p *Provider) hasAuth(ctx context.Context, h harness.Host) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	to, err := client.New([]string{h.ClientAddress()}, p.site.Certificates.TLS)
	if err != nil {
		return false, err
	}
	defer to.Close()

	_, err = to.Authenticate(ctx, site.OwnUser, "") // the user does not exist yet
	switch {
	case errors.Is(err, rpctypes.ErrAuthFailed):
		return true, nil
	case errors.Is(err, rpctypes.ErrAuthNotEnabled):
		return false, nil
	}
	return false, err
}

// collectFirstStart stops the first member, and returns its state.
func (p *Provider) collectFirstStart(ctx context.Context) (*site.FirstStart, error) {
	for _, host := range p.site.Cluster.Initial {
		if err := p.confirmContainer(ctx, host); err != nil {
			return nil, err
		}
	}
	h := p.site.Hosts.Present()[0]
	hasAuth, err := p.hasAuth(ctx, h)
	if err != nil {
		return nil, fmt.Errorf("ask etcd on %s whether authentication is enabled: %w", h.Name(), err)
	}
	mayLackAuth := !hasAuth && p.layout.Auth == nil && !p.layout.StatesNoAuth // with Auth, the drill enables authentication itself
	err = p.site.Hosts.Everywhere(ctx, func(ctx context.Context, h harness.Host) error { return p.recordFailedSetup(ctx, h, mayLackAuth) })
	if err != nil {
		return nil, err
	}
	if mayLackAuth {
		if err := p.recordUnusedAccounts(ctx, h); err != nil {
			return nil, err
		}
	}
	if hasAuth {
		p.adoptAuth()
	}
	if len(p.site.Recorder.Evidence().Limitations) == 0 { // a step may fail silently
		p.assumeOfSetup("a complete setup by the " + p.setupProgram() + ", which ran offline")
	}
	if p.hasV2Keys(ctx, h) {
		p.recordIncompleteSetup("the drill cannot keep the v2 keys from the "+p.setupProgram()+"'s first start", "Key not found", rpctypes.ErrKeyNotFound.Error())
	}

	if err := supervisor.Stop(ctx, h); err != nil {
		return nil, err
	}
	var database bytes.Buffer
	if err := h.Download(ctx, p.layoutOf(h.Name()).DataDir+"/member/snap/db", &database); err != nil {
		return nil, err
	}
	return &site.FirstStart{Database: database.Bytes(), Auth: hasAuth}, nil
}

// undoFirstStart stops a host's etcd and removes its data. The entrypoint's other files stay. If the user's start command has
// not succeeded yet, the containers and temporary networks are removed too, so that the next start runs that command.
func (p *Provider) undoFirstStart(ctx context.Context, h harness.Host, failed bool) error {
	if err := supervisor.Stop(ctx, h); err != nil {
		return err
	}
	m := p.layoutOf(h.Name())
	script := fmt.Sprintf("rm -f %s/member/snap/* %s/*.{wal,tmp} %s", words.Quote(m.DataDir), words.Quote(m.LogDir()), realhost.UnreachedLog)
	if m.Container != nil && (failed || m.Container.Siblings != nil) {
		containers := fmt.Sprintf("%[1]s ps --all --quiet | xargs -r %[1]s rm --force", dockerProgram)
		networks := fmt.Sprintf("%[1]s network ls --quiet --filter label=%[2]s | xargs -r %[1]s network rm", dockerProgram, firstStartLabel)
		script = containers + "; " + networks + "; " + script
	}
	if err := runBash(ctx, h, script); err != nil {
		return fmt.Errorf("remove the data of the first start: %w", err)
	}
	if host, ok := h.(realhost.Host); ok {
		return host.ForgetStarts(ctx) // or else the next exit would look like a crash loop
	}
	return nil
}
