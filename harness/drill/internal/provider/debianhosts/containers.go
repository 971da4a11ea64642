package debianhosts

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// dockerProgram is Docker's client, without the wrappers that record a runbook's calls.
const dockerProgram = "/usr/libexec/docker/docker"

// confirmContainer waits until a host's container first starts etcd, and compares etcd's settings with those that firedrill
// derived from the cluster's files. If the data directory differed, the drill would damage and check the wrong files.
func (p *Provider) confirmContainer(ctx context.Context, host string) error {
	m := p.layoutOf(host)
	if m.Container == nil {
		return nil
	}
	h := p.site.Hosts.Named(host)
	state, err := h.AwaitEtcd(ctx, "the container starts etcd", func(now harness.EtcdState) bool {
		return now.Starts > 0 || (!now.Manifest && now.ContainerExited)
	})
	if err == nil && state.Starts == 0 {
		err = fmt.Errorf("on %s, %s without starting etcd", m.Hostname, state.Unit)
	}
	if err != nil {
		return fmt.Errorf("%w%s", err, lastOutput(ctx, h, m.Container))
	}
	differences := differencesFrom(m, state)
	if differences == nil {
		return nil
	}
	return hint.Add(fmt.Errorf("on %s, Docker and firedrill read %s differently: %s", m.Hostname, m.Container.Source, strings.Join(differences, "; ")),
		"use literal values for these settings in the cluster's directory; `docker compose config` prints a Compose file in that form")
}

// differencesFrom lists the settings of a running etcd that the drill depends on, and that the files did not predict.
func differencesFrom(m layout.Member, state harness.EtcdState) (differences []string) {
	if state.Settings == "" {
		return nil // etcd refuses its settings, and says why
	}
	compare := func(name, running, read string) {
		if running != read {
			differences = append(differences, fmt.Sprintf("%s is %s, but firedrill expected %s", name, running, read))
		}
	}
	compare("the data directory", state.DataDir, m.DataDir)
	running := etcdconfig.Of(strings.Split(state.Settings, "\n"))
	read := etcdconfig.Of(m.Flags)
	for _, name := range []string{"name", "initial-advertise-peer-urls", "advertise-client-urls"} {
		compare(name, running.Get(name), read.Get(name))
	}
	return differences
}

// lastOutput returns a clause with the last line of a container that never started etcd, or "". ctx may have ended.
func lastOutput(ctx context.Context, h harness.Host, c *layout.Container) string {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	out, err := h.Run(ctx, dockerProgram+" logs --tail 5 -- "+words.Quote(c.RunningName())+" 2>&1")
	if err != nil || out.ExitCode != 0 {
		return ""
	}
	return fmt.Sprintf("; the container's last output was %s", password.Quote(words.LastLine(out.Stdout)))
}

// startContainers runs the docker-start command of a host without etcd.
func (p *Provider) startContainers(ctx context.Context, h harness.Host) error {
	m := p.layoutOf(h.Name())
	if m.DockerStart == "" {
		return nil
	}
	out, err := h.Run(ctx, "cd / && HOME=/root /bin/bash -c "+words.Quote(m.DockerStart))
	if err == nil && out.ExitCode != 0 {
		return fmt.Errorf("docker-start on %s exited with status %d: %s", m.Hostname, out.ExitCode, password.Quote(words.LastLine(out.Stderr)))
	}
	return err
}

// containerSettings returns Docker's view of the container in which a host's etcd runs. It is empty if none runs in one.
func (p *Provider) containerSettings(ctx context.Context, h harness.Host) ([]string, error) {
	if p.layoutOf(h.Name()).Container == nil {
		return nil, nil
	}
	state, err := h.Etcd(ctx)
	if err != nil || state.PID == 0 {
		return nil, err
	}
	// The name of the cgroup ends with the container's ID.
	const script = `id=$(grep -Eo '[0-9a-f]{64}$' /proc/%d/cgroup | tail -n 1); test -z "$id" || %s container inspect "$id"`
	out, err := h.Run(ctx, fmt.Sprintf(script, state.PID, dockerProgram))
	switch {
	case err != nil:
		return nil, err
	case out.ExitCode != 0:
		return nil, errors.New(words.LastLine(out.Stderr))
	case out.Stdout == "":
		return nil, nil
	}
	return settings.OfContainer(out.Stdout, p.layoutOf(h.Name()).Container.Siblings...)
}
