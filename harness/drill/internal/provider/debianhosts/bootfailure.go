package debianhosts

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// StartObstacles names the units and the health checks that hold up a host's start. It omits what the host does not answer.
func (p *Provider) StartObstacles(ctx context.Context, h harness.Host) (obstacles []string) {
	m := p.layoutOf(h.Name())
	if m.Unit != "" {
		if tree, err := readUnitTree(ctx, h, m.Unit); err == nil {
			obstacles = unitObstacles(tree)
		}
	}
	if p.layout.Dockerd != nil {
		inspected, _ := output(ctx, h, "/bin/sh", "-c", `"$0" container inspect $("$0" ps --quiet)`, dockerProgram)
		obstacles = append(obstacles, failingHealthChecks(inspected, p.site.Recorder.Output.Text)...)
	}
	for i, obstacle := range obstacles {
		obstacles[i] = "on " + m.Hostname + ", " + p.site.Recorder.Passwords.Known(obstacle)
	}
	return obstacles
}

// unitObstacles says what the first unit of a tree waits for.
func unitObstacles(tree unitTree) (obstacles []string) {
	root := tree[0]
	for _, u := range tree.awaited() {
		obstacles = append(obstacles, fmt.Sprintf("%s waits for %s, which is still starting", root.name(), u.name()))
	}
	if root.isWaiting() && obstacles == nil {
		obstacles = append(obstacles, fmt.Sprintf("%s waits for one of %s", root.name(), strings.Join(root.list("After"), ", ")))
	}
	for _, u := range tree.reached(unitState.required) {
		if u.is("failed") {
			obstacles = append(obstacles, fmt.Sprintf("%s requires %s, which has failed", root.name(), u.name()))
		}
	}
	if root["SubState"] == "start-pre" {
		obstacles = append(obstacles, root.name()+" waits for a command of its ExecStartPre=")
	}
	return obstacles
}

// inspectedContainer has fields of `docker container inspect`.
type inspectedContainer struct {
	Name   string
	Config struct {
		Env         []string
		Healthcheck struct{ Test []string } // begins with CMD or CMD-SHELL
	}
	State struct {
		Health struct {
			Log []struct {
				ExitCode int
				Output   string
			}
		}
	}
}

// failingHealthChecks describes the containers whose last health check failed. withhold filters the commands and their output.
func failingHealthChecks(inspected string, withhold func(string) string) (failures []string) {
	var containers []inspectedContainer
	_ = json.Unmarshal([]byte(inspected), &containers) // the text is empty if no container runs
	for _, c := range containers {
		test := c.Config.Healthcheck.Test
		log := c.State.Health.Log
		if len(test) == 0 || len(log) == 0 || log[len(log)-1].ExitCode == 0 {
			continue
		}

		var masker password.Masker
		masker.LearnVariables(c.Config.Env)
		command := withhold(strings.Join(masker.Args(test[1:]), " "))
		last := log[len(log)-1]
		failure := fmt.Sprintf("the health check %q of the container %s fails with status %d", command, strings.TrimPrefix(c.Name, "/"), last.ExitCode)
		if printed := words.LastLine(masker.Output(last.Output)); printed != "" {
			failure += fmt.Sprintf(": %q", words.Clip(withhold(printed), 300))
		}
		failures = append(failures, failure)
	}
	return failures
}
