//go:build linux

package clusterimport

import (
	"os"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

const (
	entryOfA = `{"name":"a","peerURLs":["http://a:2380"],"clientURLs":["http://a:2379"]}`
	entryOfB = `,{"name":"b","peerURLs":["http://b:2380"]}`
)

func TestDiffComparesTheWholeMember(t *testing.T) {
	needs.Declare(t, needs.CPU)
	importA(t, "-- a/says/list --\n"+`{"members":[`+entryOfA+"]}\n")
	for _, c := range []struct{ from, to, want string }{
		{"http://a:2380", "http://localhost:2380", "etcd lists the peer URLs http://localhost:2380, but the files have http://a:2380"},
		{`:2380"`, `:2380","http://c:2380"`, "etcd lists the peer URLs http://a:2380 and http://c:2380"},
		{`"a"`, `"z"`, "etcd lists the name z, but the files have a"},
		{`"name"`, `"isLearner":true,"name"`, "the member a is a learner"},
	} {
		edit(t, "a/says/list", c.from, c.to)
		wantDiff(t, DiffOptions{Update: true, Prefer: sideOfNodes}, "differs a: "+c.want)
		edit(t, "a/says/list", c.to, c.from)
	}

	edit(t, "a/says/list", "a:2379", "a:4001") // no file sets this URL
	wantDiff(t, DiffOptions{}, "differs a: etcd lists the client URLs http://a:4001 instead of http://a:2379")
	wantDiff(t, DiffOptions{Update: true}, "updated a: etcd lists the client URLs")
	wantDiff(t, DiffOptions{})
}

func TestDiffReportsAnEtcdThatNoLongerStartsAtBoot(t *testing.T) {
	needs.Declare(t, needs.CPU)
	importA(t, "")
	edit(t, "a/says/show", "=enabled", "=disabled")
	const text = "a: etcd does not start at boot, because etcd.service is disabled"
	wantDiff(t, DiffOptions{Update: true}, "differs "+text)
	wantDiff(t, DiffOptions{Update: true, Prefer: sideOfNodes}, "updated "+text)
	wantIn(t, wantDiff(t, DiffOptions{}), "etcd.service is disabled")

	edit(t, "a/says/show", "UnitFileState=disabled", "")
	wantDiff(t, DiffOptions{}, "unread a: could not determine whether etcd starts at boot")
}

func TestPodsAndContainersStartAtBootThroughOtherUnits(t *testing.T) {
	const enabled = "-- a/says/show --\nUnitFileState=enabled\n"
	container := dockerNode + "-- a/says/restart --\nalways\n-- a/says/inspect --\n" +
		`[{"Config":{"Image":"etcd:v3.6.5","Cmd":["etcd"]},"HostConfig":{"NetworkMode":"host"}}]` + "\n"
	for reason, c := range map[string]struct{ node, file, from, to string }{
		"kubelet.service is masked":              {podNode, "show-kubelet.service", "", "UnitFileState=masked"},
		"docker.service is disabled":             {container, "show-docker.service", "", "UnitFileState=disabled"},
		`its container's restart policy is "no"`: {container, "restart", "always", "no"},
	} {
		t.Run(reason, func(t *testing.T) {
			fakeNodes(t, c.node+enabled)
			text, err := run(t, Options{}, "a")
			must(t, err)
			wantNotIn(t, text, "does not start at boot")
			edit(t, "a/says/"+c.file, c.from, c.to)
			wantDiff(t, DiffOptions{}, "unread a: etcd did not list", "differs a: etcd does not start at boot, because "+reason)
		})
	}
}

func TestOwnSettingsOfARemovedHostAreAConflict(t *testing.T) {
	needs.Declare(t, needs.CPU)
	const list = `{"members":[` + entryOfA + entryOfB + "]}\n"
	fakeNodes(t, memberNode("a")+memberNode("b")+"-- a/says/list --\n"+list+"-- b/says/list --\n"+list+
		"-- b/says/hostname --\nb.example\n-- b/says/printenv --\n192.0.2.1 50000 192.0.2.7 22\n-- b/says/path --\n/opt/bin\n")
	_, err := run(t, Options{}, "a", "ann@b")
	must(t, err)
	edit(t, "a/says/list", entryOfB, "")
	must(t, os.RemoveAll("b"))

	edits := [][2]string{{"b.example", "b.example, mine"}, {"192.0.2.7", "192.0.2.8"}, {"user: ann", "user: bob"}, {"/opt/bin", "/srv/bin"},
		{"  b:\n", "  b:\n    units: [etcd.service]\n"}}
	for _, e := range edits {
		edit(t, "out/cluster.yaml", e[0], e[1])
	}
	wantDiff(t, DiffOptions{Update: true},
		"differs b: the member b was removed (conflict: you may have set address, aliases, ssh-login, system.path and units under hosts.b")
	for _, e := range edits {
		edit(t, "out/cluster.yaml", e[1], e[0])
	}
	wantDiff(t, DiffOptions{Update: true}, "updated b: the member b was removed")
}
