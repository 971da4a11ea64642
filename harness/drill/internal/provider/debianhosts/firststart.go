package debianhosts

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// recordIncompleteSetup prevents a pass, because the cluster may lack a part of the entrypoint's setup, such as authentication.
// terms are those of harness.Limitation.
func (p *Provider) recordIncompleteSetup(problem string, terms ...string) {
	p.site.Recorder.Say(harness.WarningEvent, "", "%s", problem)
	p.site.Recorder.AddLimitation(harness.Limitation{Reason: problem, Terms: terms, PreventsPass: true})
	p.site.Recorder.AddNote("", "", "The "+p.setupProgram()+" must set up a new cluster offline, with etcd's v3 API. Change it or its settings in the cluster's directory.")
}

// recordCrash records whether etcd's container or unit has failed on a host. After a restart the volume is no longer empty, so an
// entrypoint skips the rest of its setup. That may include files, so it can explain any failure.
func (p *Provider) recordCrash(ctx context.Context, h harness.Host) error {
	m := p.layoutOf(h.Name())
	if m.Container == nil {
		return p.recordUnitRestart(ctx, h)
	}
	script := dockerProgram + ` events --since 1 --until "$(date +%s.%N)" --filter event=kill --filter event=die` +
		` --format '{{.Action}} {{.Actor.ID}} {{index .Actor.Attributes "exitCode"}}'`
	if name := m.Container.RunningName(); name != "" {
		script += " --filter container=" + words.Quote(name)
	}
	events, err := output(ctx, h, "/bin/sh", "-c", script)
	if err != nil {
		return fmt.Errorf("list the exits of etcd's container: %w", err)
	}
	if status := firstCrash(events); status != 0 {
		p.recordIncompleteSetup(fmt.Sprintf("the entrypoint on %s exited with status %d at its first start", m.Hostname, status))
	}
	return nil
}

// recordUnitRestart records whether systemd has had to start etcd's unit again.
func (p *Provider) recordUnitRestart(ctx context.Context, h harness.Host) error {
	m := p.layoutOf(h.Name())
	restarts, err := output(ctx, h, "/usr/bin/systemctl", "show", "--property=NRestarts", "--value", "--", m.Unit)
	if err != nil {
		return fmt.Errorf("count the restarts of %s: %w", m.Unit, err)
	}
	if strings.TrimSpace(restarts) != "0" {
		p.recordIncompleteSetup(fmt.Sprintf("the start script on %s exited at its first start", m.Hostname))
	}
	return nil
}

// firstCrash returns the status of the first container that failed without being stopped, or 0. Each line has the action of one of
// Docker's events, the container, and the status if there is one.
func firstCrash(events string) int {
	stopped := map[string]bool{}
	for line := range strings.Lines(events) {
		var action, id string
		var status int
		_, _ = fmt.Sscan(line, &action, &id, &status) // "kill" has no status
		if status != 0 && !stopped[id] {
			return status
		}
		stopped[id] = action == "kill"
	}
	return 0
}

// hasV2Keys reports whether a member may have keys of the v2 API, which are not in its database.
func (p *Provider) hasV2Keys(ctx context.Context, h harness.Host) bool {
	if !etcdconfig.Of(p.layoutOf(h.Name()).Flags).Bool("enable-v2") {
		return false
	}
	scheme := "http://"
	if p.site.Certificates.TLS != nil {
		scheme = "https://"
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, scheme+h.ClientAddress()+"/v2/keys/", nil)
	if err != nil {
		return true
	}
	transport := &http.Transport{TLSClientConfig: p.site.Certificates.TLS, DisableKeepAlives: true}
	response, err := (&http.Client{Transport: transport, Timeout: p.site.Limit(10 * time.Second)}).Do(request)
	if err != nil {
		return true
	}
	defer response.Body.Close()

	if response.StatusCode != http.StatusOK {
		return response.StatusCode != http.StatusNotFound // etcd 3.6 has no v2 API
	}
	var root struct{ Node struct{ Nodes []struct{} } }
	return json.NewDecoder(response.Body).Decode(&root) != nil || len(root.Node.Nodes) > 0
}
