//go:build linux

package runc

import (
	"encoding/json"
	"os"
	"strings"

	specs "github.com/opencontainers/runtime-spec/specs-go"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// logToolCalls adds the calls of etcd's tools in a container's command to realhost.ToolCallsLog, if the drill keeps that log.
func logToolCalls(p *specs.Process) {
	env := map[string]string{}
	for _, variable := range p.Env {
		name, value, _ := strings.Cut(variable, "=")
		env[name] = value
	}
	var command []string
	for _, word := range p.Args {
		command = append(command, words.Quote(word))
	}
	for _, c := range shellscan.Calls(strings.Join(command, " ")) {
		if c.Program == "etcdctl" || c.Program == "etcdutl" {
			line := c.Program + " " + strings.Join(c.Args, " ") + " --api=" + env["ETCDCTL_API"] + " --write-out=" + env["ETCDCTL_WRITE_OUT"]
			_ = appendTo(realhost.ToolCallsLog, line+"\n")
		}
	}
}

// logExec is logToolCalls for the file that describes the process of `runc exec`.
func logExec(file string) {
	var p specs.Process
	if text, err := os.ReadFile(file); err == nil && json.Unmarshal(text, &p) == nil {
		logToolCalls(&p)
	}
}
