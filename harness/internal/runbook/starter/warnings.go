package starter

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// findWarnings lists the risks on real servers that neither the script nor a drill can rule out.
func (s *site) findWarnings() {
	if s.SearchesImages {
		s.warn("The nodes are not known to have etcd's tools, so the script copies them from etcd's image with ctr. Only a drill on " +
			"Kubernetes nodes tests that step. If a node has neither ctr nor the tools, the script runs the only copy in any unpacked image, " +
			"as root and before asking for confirmation. To avoid both, install the tools, and list them in system.tools of cluster.yaml.")
	}
	if s.cluster.EtcdVersion == "" && !slices.Contains(layout.Builtins, s.cluster.Name) {
		s.warn("The script needs etcd 3.5.10 to 3.7 and its tools, but the nodes' version is not known. Debian 12 packages 3.4. " +
			"Set etcd-version in cluster.yaml, and generate the script again.")
	}
	if !s.Joins && slices.ContainsFunc(s.cluster.Hosts(), runsPatroni) {
		s.warn("The script does not stop Patroni. Older data can name a former primary as the leader, and a failover can then lose " +
			"transactions. Stop Patroni on the replicas first, and start it again when the primary holds the leader key.")
	}
	if !s.Joins && s.anyMember(member.servesV2) {
		s.warn("etcd has enable-v2 set, but restore.sh and rebuild.sh lose all v2 keys, because they restore only v3 data. " +
			"A drill does not check v2 keys. Move their clients to the v3 API, or export the keys regularly from /v2/keys, " +
			"and write them again after the recovery.")
	}
	for _, w := range s.cluster.DockerWarnings {
		s.warn("%s %s.", words.Capital(w.Problem), w.Subject)
	}
	for _, m := range s.members {
		s.warnOfStart(m)
		s.warnOfOtherMembers(m)
	}
}

func (s *site) warn(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(s.Warnings, text) {
		s.Warnings = append(s.Warnings, text)
	}
}

func runsPatroni(m layout.Member) bool {
	var names []string
	for _, f := range m.Files {
		names = append(names, f.Path)
	}
	for _, service := range m.Services {
		names = append(names, service.Unit)
	}
	if m.Container != nil {
		names = slices.Concat(names, m.Container.Siblings, m.Container.Images)
	}
	return strings.Contains(strings.Join(names, " "), "patroni")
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
