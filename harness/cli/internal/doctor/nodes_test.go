package doctor

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestKernelBlocksRealNodesOnlyWithProof(t *testing.T) {
	const builtIn, installed = "lib/modules/6.1/modules.builtin", "lib/modules/6.1/modules.dep"
	for name, c := range map[string]struct {
		files  map[string]string
		state  State
		detail string
	}{
		"no lists of modules": {nil, Untried, "only by starting a node"},
		"loaded":              {map[string]string{builtIn: "", installed: "", "sys/module/macvlan/refcnt": "0"}, Untried, "only by starting a node"},
		"built in":            {map[string]string{builtIn: "net/macvlan.ko\n", installed: ""}, Untried, "only by starting a node"},
		"installed":           {map[string]string{builtIn: "", installed: "net/macvlan.ko.xz:\n"}, Untried, "only by starting a node"},
		"no macvlan":          {map[string]string{builtIn: "", installed: "net/vxlan.ko:\n"}, Blocked, "macvlan kernel module is missing"},
		"no user namespaces":  {map[string]string{"proc/sys/user/max_user_namespaces": "0\n"}, Blocked, "max_user_namespaces is 0"},
	} {
		root := fstest.MapFS{"proc/sys/kernel/osrelease": {Data: []byte("6.1\n")}}
		for file, content := range c.files {
			root[file] = &fstest.MapFile{Data: []byte(content)}
		}
		got := checkRealNodes(Finding{State: Untried}, ready("the programs are here"), root)
		if got.State != c.state || !strings.Contains(got.Detail, c.detail) || len(got.Hints) == 0 {
			t.Errorf("%s: got %+v, want %s with %q and a hint", name, got, c.state, c.detail)
		}
	}
}

func TestRealNodesNeedRealHosts(t *testing.T) {
	got := checkRealNodes(Finding{State: Blocked, Detail: "no engine"}, ready("the programs are here"), fstest.MapFS{})
	if got.State != Blocked || got.Detail != "no engine" {
		t.Errorf("got %+v, want the finding of real hosts", got)
	}
}
