package programs

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// enterCheckout changes to a checkout whose programs do nothing. As in the real one, its tools are in another module.
func enterCheckout(t *testing.T) {
	empty := &fstest.MapFile{Data: []byte("package main\nfunc main() {}\n")}
	root := t.TempDir()
	err := os.CopyFS(filepath.Join(root, module), fstest.MapFS{
		"go.mod": {Data: []byte(`module example.test/controlplane
			go 1.24
			require example.test/tools v0.0.0
			replace example.test/tools => ./tools
			tool example.test/tools/kubeadm
			tool example.test/tools/crictl`)},
		"ldflags":               {Data: []byte("-s -w\n")},
		"main.go":               empty,
		"kubelet/main.go":       empty,
		"tools/go.mod":          {Data: []byte("module example.test/tools\ngo 1.24\n")},
		"tools/kubeadm/main.go": empty,
		"tools/crictl/main.go":  empty,
	})
	if err != nil {
		t.Fatal(err)
	}
	goCache, err := exec.CommandContext(t.Context(), "go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOCACHE", strings.TrimSpace(string(goCache))) // or it would follow XDG_CACHE_HOME
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("GOPROXY", "off")
	t.Setenv(Variable, "")
	t.Chdir(root)
}

func TestCheckoutBuildsNodeProgramsOnlyForNodes(t *testing.T) {
	enterCheckout(t)
	dir, err := Find(t.Context(), "", t.Logf)
	if got, want := node.missingFrom(dir), []string{"kubelet", "kubeadm", "crictl"}; err != nil || !slices.Equal(got, want) {
		t.Fatalf("Find: error %v, missing %v, want %v missing", err, got, want)
	}
	dir, err = FindForNodes(t.Context(), "", t.Logf)
	if got := node.missingFrom(dir); err != nil || len(got) > 0 {
		t.Fatalf("FindForNodes: error %v, missing %v, want all programs", err, got)
	}
	if again, err := FindForNodes(t.Context(), "", t.Errorf); err != nil || again != dir {
		t.Errorf("second FindForNodes = %q, %v, want %q", again, err, dir)
	}
}
