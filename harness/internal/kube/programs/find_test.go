package programs

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func directory(t *testing.T, names ...string) string {
	dir := t.TempDir()
	for _, name := range names {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// The user's own directory is taken as it is or refused, the one in the variable only if it has all programs: that of
// setup-envtest has no controllers.
func TestFind(t *testing.T) {
	whole, half := directory(t, controlPlane.names...), directory(t, APIServer)
	t.Chdir(t.TempDir()) // no checkout
	for _, c := range []struct{ name, given, variable, want, problem string }{
		{name: "given", given: whole, variable: half, want: whole},
		{name: "given without controllers", given: half, variable: whole, problem: "not executable: kube-controller-manager, kube-scheduler"},
		{name: "in the variable", variable: whole, want: whole},
		{name: "nowhere", variable: half, problem: "has no kube-controller-manager, kube-scheduler"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv(Variable, c.variable)
			got, err := Find(t.Context(), c.given, func(string, ...any) { t.Error("something was built") })
			if c.problem == "" && (err != nil || got != c.want) {
				t.Errorf("Find = %q, %v, want %q", got, err, c.want)
			}
			if c.problem != "" && (err == nil || !strings.Contains(err.Error(), c.problem) || !strings.Contains(err.Error(), "\nhint: ")) {
				t.Errorf("Find = %q, %v, want an error with %q and a hint", got, err, c.problem)
			}
		})
	}
}

func TestFindForNodesNeedsAllPrograms(t *testing.T) {
	whole := directory(t, OfNodes()...)
	t.Chdir(t.TempDir()) // no checkout
	t.Setenv(Variable, whole)
	if got, err := FindForNodes(t.Context(), "", t.Errorf); err != nil || got != whole {
		t.Errorf("FindForNodes = %q, %v, want %q", got, err, whole)
	}
	const want = "missing or not executable: kubelet, kubeadm, kubectl, crictl"
	if _, err := FindForNodes(t.Context(), directory(t, controlPlane.names...), t.Errorf); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("FindForNodes with a control plane: got %v, want %q", err, want)
	}
}
