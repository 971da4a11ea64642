package clusterimport

import (
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Options say which nodes Run reads.
type Options struct {
	Hosts, SSHArgs  []string // destinations and additional arguments for ssh
	Dir             string   // must be new or empty
	Unit, Manifest  string   // etcd's systemd unit or static Pod manifest; detected if both are empty
	Add             []string // further paths, patterns and units to copy
	Backup          string   // the path at which the runbook expects the newest backup
	DryRun, Verbose bool     // DryRun only lists the commands; Verbose passes each one to Progress
	Progress        func(line string)

	// RequireAllMembers makes it an error, and not a warning, if etcd lists a member that is not among Hosts.
	RequireAllMembers bool

	auth string // the method in the directory that a diff compares
}

func (o Options) say(format string, args ...any) {
	if o.Progress != nil {
		o.Progress(harness.Printable(fmt.Sprintf(format, args...)))
	}
}

var destination = lazyregexp.New(`^(ssh://)?[\w\[:][\w.@:%+\\\[\]-]*$`)

// checked validates the options and returns them normalized. It stops at the first error.
func (o Options) checked() (Options, error) {
	for _, host := range o.Hosts {
		if !destination.MatchString(host) {
			return o, hint.Add(fmt.Errorf("%q is not a valid host", host),
				"use HOST or USER@HOST; for `firedrill cluster import`, separate hosts with spaces and pass the directory with --dir")
		}
	}
	if o.Unit != "" {
		o.Unit = strings.TrimSuffix(o.Unit, ".service") + ".service"
	}
	switch ssh, _ := shellscan.Unwrap(append([]string{"ssh"}, o.SSHArgs...)); {
	case ssh.Host != "": // ssh would treat this argument as the host
		return o, hint.Add(fmt.Errorf("--ssh-arg %q is not an ssh option", ssh.Host), "for example: --ssh-arg=-p2222 or --ssh-arg=-oProxyJump=bastion")
	case o.Unit != "" && o.Manifest != "":
		return o, errors.New("--unit cannot be combined with --manifest")
	case o.Unit != "" && !unitName.MatchString(o.Unit):
		return o, fmt.Errorf("--unit %q is not the name of a unit, such as etcd.service", o.Unit)
	case o.Manifest != "" && !isPath(o.Manifest):
		return o, fmt.Errorf("--manifest %q is not the absolute path of a file", o.Manifest)
	case o.Backup != "" && !isPath(o.Backup):
		return o, fmt.Errorf("--backup-path %q is not the absolute path of a file", o.Backup)
	}
	for _, name := range o.Add {
		if _, err := path.Match(name, ""); err != nil || (!isPath(name) && !unitName.MatchString(name)) {
			return o, hint.Add(fmt.Errorf("--add %q is neither the absolute path of a file nor a unit", name),
				"for example: /opt/etcd/restore, '/opt/etcd/*' or haproxy.service")
		}
	}
	o.Dir = filepath.Clean(o.Dir)
	if filepath.IsLocal(o.Dir) && o.Dir != "." {
		o.Dir = "./" + o.Dir // so that it is not mistaken for a built-in cluster, such as systemd
	}
	return o, nil
}
