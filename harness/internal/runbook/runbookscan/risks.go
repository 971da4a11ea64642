package runbookscan

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

const (
	reachesMachines   = "connects to real machines"
	managesServices   = "manages this machine's services"
	managesContainers = "manages this machine's containers"
	managesCluster    = "manages a real cluster"
	changesMachine    = "changes this machine"
)

// programs maps each program that is risky with any arguments to the reason.
var programs = byName(map[string]string{
	reachesMachines: "ssh scp sftp sshpass autossh mosh tsh pssh pscp parallel-ssh parallel-scp pdsh pdcp clush " +
		"ansible ansible-playbook ansible-pull ansible-runner ansible-navigator salt salt-call salt-ssh knife terraform tofu",
	managesServices:   "systemctl systemd-run service rc-service initctl supervisorctl monit",
	managesContainers: "crictl",
	managesCluster:    "kubeadm kops k0s k3s k3s-killall.sh rke rke2 rke2-killall.sh microk8s talosctl dcos cluster-restore.sh",
	changesMachine:    "reboot shutdown poweroff halt iptables ip6tables nft",
})

// subcommands lists the risky subcommands of programs that also have harmless uses, such as `aws s3 cp`.
var subcommands = map[string]struct{ names, reason string }{
	"docker":         {containerVerbs, managesContainers},
	"docker-compose": {containerVerbs, managesContainers},
	"podman":         {containerVerbs, managesContainers},
	"nerdctl":        {containerVerbs, managesContainers},
	"ctr":            {containerVerbs, managesContainers},
	"snap":           {"start stop restart", managesServices},
	"aws":            {"ec2 ssm autoscaling", reachesMachines},
	"az":             {"vm vmss ssh", reachesMachines},
	"gcloud":         {"compute", reachesMachines},
}

const containerVerbs = "start stop restart kill pause rm rename exec cp up down"

func byName(lists map[string]string) map[string]string {
	reasons := map[string]string{}
	for reason, names := range lists {
		for name := range strings.FieldsSeq(names) {
			reasons[name] = reason
		}
	}
	return reasons
}

// etcdPaths are where etcd and its distributions keep data and configuration. Each is a prefix, so that
// /var/lib/etcd.old is one too.
var etcdPaths = []string{
	"/var/lib/etcd", "/var/etcd", "/etc/etcd", "/etc/default/etcd", "/etc/ssl/etcd", "/etc/systemd/system/etcd",
	"/etc/kubernetes", "/var/lib/kubelet", "/var/lib/rancher", "/etc/rancher", "/opt/rke",
}

// otherDataDir matches a data directory on a disk of its own, as /data/etcd.
var otherDataDir = lazyregexp.New(`^(/(?:data|mnt|opt|srv)[^/]*/(?:[^/]+/)?etcd(?:[-_]data)?)(?:/|$)`)

// remotePath matches HOST:PATH.
var remotePath = lazyregexp.New(`^[^/]+:`)

// checkCommand records a risk if a command acts outside the drill.
func (s *scanner) checkCommand(argv []string) {
	name := filepath.Base(argv[0])
	args := argv[1:]
	words := shellscan.Operands(args)
	risky := subcommands[name]
	switch {
	case programs[name] != "":
		s.report(name, programs[name])
	case strings.HasPrefix(argv[0], "/etc/init.d/"):
		s.report(argv[0], managesServices)
	case slices.ContainsFunc(words, func(word string) bool { return slices.Contains(strings.Fields(risky.names), word) }):
		s.report(name, risky.reason)
	case name == "rsync" && slices.ContainsFunc(words, remotePath.MatchString):
		s.report(name, reachesMachines)
	case (name == "pkill" || name == "killall") && (strings.Contains(shellscan.Last(words), "etcd") || strings.Contains(shellscan.Last(words), "kube")):
		s.report(name, "kills processes on this machine")
	case (name == "pidof" || name == "pgrep") && strings.Contains(shellscan.Last(words), "etcd"):
		s.report(name, "looks for this machine's etcd")
	case name == "etcdctl" && slices.ContainsFunc(append(shellscan.Values(args, "--endpoints"), s.shell.Latest("ETCDCTL_ENDPOINTS")), isFixed):
		s.report(name, "uses endpoints outside the drill")
	case (name == "kubectl" || name == "oc" || name == "helm") && s.otherKubeconfig(args):
		s.report(name, "uses a kubeconfig from outside the drill")
	}
	s.changes(name, shellscan.Lookup(append([]string{name}, args...)).Written()...)
	if name == "rm" || ((name == "chown" || name == "chmod") && shellscan.HasShort(args, 'R')) {
		for _, path := range words {
			s.changesBelow(name, path)
		}
	}
}

// isFixed reports whether a value is known before the drill starts. Such a value cannot refer to the drill, whose addresses and
// directories are chosen at run time.
func isFixed(value string) bool { return value != "" && !strings.Contains(value, shellscan.Unknown) }

func (s *scanner) otherKubeconfig(args []string) bool {
	path := shellscan.Last(append([]string{s.shell.Latest("KUBECONFIG")}, shellscan.Values(args, "--kubeconfig")...))
	return isFixed(s.shell.Absolute(path)) && path != ""
}

// changes records a risk if any of the paths that a program writes to belongs to etcd.
func (s *scanner) changes(program string, paths ...string) {
	for _, path := range paths {
		for _, prefix := range etcdPaths {
			if path != "" && strings.HasPrefix(s.shell.Absolute(path), prefix) {
				s.report(program, "changes this machine's "+prefix)
			}
		}
		if match := otherDataDir.FindStringSubmatch(s.shell.Absolute(path)); match != nil && (program == "rm" || program == "mv") {
			s.report(program, "changes this machine's "+match[1])
		}
	}
}

// changesBelow records a risk if a recursive change to a directory or pattern, such as /var/lib/*, covers one of etcd's paths.
// It ignores "/" and "/*", because "$dir/*" expands to that when the analysis has missed the assignment of dir.
func (s *scanner) changesBelow(program, pattern string) {
	pattern = s.shell.Absolute(pattern)
	for _, path := range etcdPaths {
		for dir := path; dir != "/" && pattern != "/*"; dir = filepath.Dir(dir) {
			if matches, _ := filepath.Match(pattern, dir); matches {
				s.report(program, "changes this machine's "+path)
			}
		}
	}
}
