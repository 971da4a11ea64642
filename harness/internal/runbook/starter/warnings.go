package starter

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// findWarnings lists the risks on real servers that neither the script nor a drill can rule out.
func (s *site) findWarnings() {
	s.warnOfSudo()
	s.warnOfMissingPrograms()
	if s.InPod && s.Restarts {
		s.warnOfMissingCrictl()
	}
	if s.SearchesImages {
		s.warn("The nodes are not known to have etcd's tools, so the script copies them from etcd's image with ctr. Only a drill on " +
			"Kubernetes nodes tests that step. If a node has neither ctr nor the tools, the script runs the only copy in any unpacked image, " +
			"as root and before asking for confirmation. To avoid both, install the tools, and list them in system.tools of cluster.yaml.")
	}
	if s.cluster.EtcdVersion == "" && !slices.Contains(layout.Builtins, s.cluster.Name) {
		s.warn("The script needs etcd and its tools in version 3.4.27 or a later 3.4, or 3.5.10 to 3.7, but the nodes' version is not known. " +
			"Debian 12 packages 3.4.23. Set etcd-version in cluster.yaml, and run `firedrill runbook update`.")
	}
	if s.NewCluster && s.anyMember(member.servesV2) {
		s.warn("etcd has enable-v2 set, but restore.sh and rebuild.sh lose all v2 keys, because they restore only v3 data. " +
			"A drill does not check v2 keys. Move their clients to the v3 API, or export the keys regularly from /v2/keys, " +
			"and write them again after the recovery.")
	}
	if s.file == quotaFile && s.version().isPatchBefore(5, 6) { // etcd-io/etcd 14685 and 14733
		s.warn("free-quota.sh defragments each member. If etcd %s crashes meanwhile, that member's revision and data can differ from "+
			"the others' afterwards. Upgrade to 3.5.6 or later.", s.cluster.EtcdVersion)
	}
	for _, w := range s.cluster.DockerWarnings {
		s.warn("%s %s.", words.Capital(w.Problem), w.Subject)
	}
	for _, m := range s.members {
		if s.Restarts {
			s.warnOfStart(m)
		}
		s.warnOfOtherMembers(m)
	}
}

func (s *site) warn(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(s.Warnings, text) {
		s.Warnings = append(s.Warnings, text)
	}
}

// afterRemedy ends a warning that follows from a key under "system".
const afterRemedy = "Then correct system.%s in cluster.yaml, and run `firedrill runbook update`."

func (s *site) warnOfSudo() {
	for _, c := range []struct {
		sudo    layout.Sudo
		problem string
	}{
		{layout.SudoPassword, "asks for a password"},
		{layout.SudoDenied, "refuses the ssh user"},
		{layout.SudoMissing, "is not installed"},
	} {
		hosts := s.cluster.MembersWhere(func(system layout.System) bool { return system.Sudo == c.sudo })
		if len(hosts) > 0 {
			s.warn("The scripts cannot run on %s, even if a drill passes, because sudo %s. Log in as root, or let the ssh user run sudo "+
				"without a password or a terminal (NOPASSWD in sudoers). "+afterRemedy, words.And(hosts), c.problem, "sudo")
		}
	}
}

func (s *site) warnOfMissingPrograms() {
	for _, program := range layout.RequiredPrograms {
		if hosts := s.cluster.MembersWithout(program); len(hosts) > 0 {
			s.warn("The scripts cannot run on %s, even if a drill passes, because %s is missing. Install it. "+afterRemedy,
				words.And(hosts), program, "missing")
		}
	}
	if hosts := s.cluster.MembersWithout("ctr"); len(hosts) > 0 && s.SearchesImages {
		s.warn("ctr is missing on %s, so the scripts may not find etcd's tools. Install etcdctl and etcdutl. "+afterRemedy, words.And(hosts), "tools")
	}
}

func (s *site) warnOfMissingCrictl() {
	if hosts := s.cluster.MembersWithout("crictl"); len(hosts) > 0 {
		s.warn("crictl is missing on %s, so the scripts stop containers there by signalling their processes. A drill does not test that, "+
			"because its hosts have crictl. To run what a drill tests, install cri-tools. "+afterRemedy, words.And(hosts), "missing")
	}
}

var (
	// riskyCommand captures a command with which a start script may undo a recovery.
	riskyCommand = lazyregexp.New(`(?m)^[^#\n]*(snapshot restore|member add|member remove|--force-new-cluster|\brm -\w*[rR]\w*|volume rm|\bdown (-v|--volumes))`)
	// hook captures the program that a unit runs before or after etcd.
	hook = lazyregexp.New(`(?m)^\s*Exec(?:StartPre|StartPost|Stop|StopPost)\s*=\s*[-+!@:]*(\S+)`)
)

func (s *site) warnOfStart(m member) {
	if units := m.dependents(); len(units) > 0 {
		s.warn("Stopping etcd also stops %s, which the script starts again.", words.And(units))
	}
	if s.InDocker && !s.HasUnit && !s.HasCompose {
		s.warn("The script creates etcd's container with the command in create_container. Check that the nodes have it: " +
			"if `firedrill cluster import` wrote that file, you must install it on them.")
		if len(password.SecretLines("docker-start.sh", m.Container.Start)) > 0 {
			s.warn("docker-start in cluster.yaml seems to contain a secret, and the runbooks have a copy in the fact create_container. " +
				"Before you commit either file, move the secret into a file on the nodes, as with --env-file, and run `firedrill runbook update`.")
		}
	}

	files := m.sources()
	for _, source := range m.sources() {
		for _, match := range hook.FindAllSubmatch(source.Content, -1) {
			if at := slices.IndexFunc(m.Files, func(f layout.File) bool { return f.Path == string(match[1]) }); at >= 0 {
				files = append(files, m.Files[at])
			}
		}
	}
	for _, f := range files {
		if match := riskyCommand.FindSubmatch(f.Content); match != nil {
			s.warn("%s contains `%s`. Check that this does not change the data or membership when the script stops or starts etcd.", pathOnNode(f), match[1])
		}
	}
}

func (s *site) warnOfOtherMembers(m member) {
	for entry := range strings.SplitSeq(m.setting("initial-cluster"), ",") {
		name, _, _ := strings.Cut(strings.TrimSpace(entry), "=")
		if name != "" && !s.anyMember(func(other member) bool { return other.Name == name }) {
			s.warn("initial-cluster lists %s, which has no files in the cluster directory. The script assumes that this member has left.", name)
		}
	}
}
