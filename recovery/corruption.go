package recovery

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// CorruptMember is the section of etcd's guide on replacing a member with corrupt data.
var CorruptMember = harness.Source{Document: "etcd operations guide: data corruption", Section: "replace member"}

// ReplaceCorrupt finds the member whose data differs from all others, and replaces it on the same host.
type ReplaceCorrupt struct{ Host string }

// Steps returns steps that stop unless only this member differs, because the correct data cannot be determined otherwise.
func (p ReplaceCorrupt) Steps(hosts []string) ([]harness.Step, error) {
	others, err := majorityWithout(hosts, p.Host)
	if err != nil {
		return nil, err
	}
	on := harness.Hosts(others[0])
	detection := harness.Source{Document: CorruptMember.Document, Section: "latest revision hash check"}
	// The read waits until the member has applied the revision.
	var compare strings.Builder
	compare.WriteString(`digest() { "$@" get quorum >&2 && line=$("$@" --command-timeout=60s endpoint hashkv --rev={{known "revision"}}) && echo "$line" >&2 && set -- $line && echo "${2%,}"; }
good=$(digest {{etcdctl name}}) && suspect=$(digest {{etcdctl "` + p.Host + `"}}) || exit 1`)
	for _, h := range others[1:] {
		compare.WriteString("\n" + `other=$(digest {{etcdctl "` + h + `"}}) || exit 1
[ "$other" = "$good" ] || { echo "` + h + ` differs from {{name}}: restore the whole cluster"; exit 1; }`)
	}
	compare.WriteString("\n" + `[ "$suspect" != "$good" ] || { echo "all members have the same data"; exit 1; }`)
	return append([]harness.Step{
		currentRevision(on, detection),
		{Name: "find the member whose hash differs", From: detection, On: on, Precondition: true, Do: harness.Script(compare.String()),
			Why: "the leader's periodic corruption check compares the same hashes, but is disabled by default"},
	}, replaceInPlace(p.Host, others, hosts)...), nil
}

// replaceInPlace gives a host a new member with an empty data directory, while the others serve.
func replaceInPlace(host string, others, hosts []string) []harness.Step {
	on := harness.Hosts(host)
	through := harness.Hosts(others[0])
	id := "ID of the old " + host
	return slices.Concat(stop(on, host, CorruptMember), []harness.Step{
		{Name: "move the data of " + host + " aside", From: CorruptMember, On: on, Do: moveDataAside},
		findMember(host, id, through, CorruptMember),
		{Name: "remove the member of " + host, From: CorruptMember, On: through, Await: true,
			Do: harness.Script(`{{etcdctl name}} member remove {{known "` + id + `"}}`)},
	}, join{host: host, through: others[0], members: hosts, from: CorruptMember}.steps(), []harness.Step{allHealthy(hosts, CorruptMember)})
}
