package cli

import (
	"errors"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/generate"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
)

var allStarters = flag.Bool("all-starters", false, "drill every row of testdata/starters/matrix.txt")

func TestRealHostsAreRecoveredByStarterRunbooks(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	t.Setenv("FIREDRILL_BASE_IMAGE", debian.BaseImage(t))
	matrix, err := os.ReadFile("testdata/starters/matrix.txt")
	if err != nil {
		t.Fatal(err)
	}

	for line := range strings.Lines(string(matrix)) {
		line, isMarked := strings.CutPrefix(line, "*")
		row := strings.Fields(line)
		if len(row) == 0 || row[0] == "#" || (!isMarked && !*allStarters) {
			continue
		}
		t.Run(strings.Join(row[:3], ","), func(t *testing.T) {
			args := starterDrill(t, row[0], row[1], row[2], row[3:])
			if output, err := exec.Command("firedrill", args...).CombinedOutput(); err != nil {
				t.Errorf("firedrill %s ended with %v, want every drill to hold:\n%s", args, err, output)
			}
		})
	}
}

// starterDrill writes the starter runbooks of a cluster, and returns the arguments that drill one row of the matrix.
func starterDrill(t testing.TB, cluster, script, disaster string, flags []string) []string {
	t.Helper()
	if sample, ok := strings.CutPrefix(cluster, "sample:"); ok {
		cluster = "../../fixtures/clusters/" + sample
	}
	o := drill.Options{Cluster: cluster, Kubernetes: slices.Contains(flags, "--kubernetes")}
	if at := slices.Index(flags, "--members"); at >= 0 {
		o.Members, _ = strconv.Atoi(flags[at+1]) // the drill refuses a wrong number
	}

	dir, runbooks := writeStarters(t, o)
	tested := runbooks[disaster]
	if tested.File != script { // a script of testdata
		tested = starter.Runbook{AcceptHazards: tested.AcceptHazards}
	}

	args := []string{"run", disaster, "--cluster", cluster, "--runbook", filepath.Join(dir, script), "--strict", "--rate", "40", "--out", t.TempDir()}
	add := func(name string, values []string) {
		for _, value := range values {
			args = append(args, name, value)
		}
	}
	add("--arg", tested.Args)
	add("--input", tested.Input)
	add("--env", tested.Env)
	add("--accept-hazard", tested.AcceptHazards)
	add("--expect-loss", strings.Fields(tested.ExpectLoss))
	return append(args, flags...)
}

// writeStarters copies testdata/starters, and adds the starter runbooks of a cluster. It returns them by their disasters.
func writeStarters(t testing.TB, o drill.Options) (dir string, runbooks map[string]starter.Runbook) {
	t.Helper()
	dir = t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/starters")); err != nil {
		t.Fatal(err)
	}
	set, err := generate.Starters(o)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range set.Files() {
		file := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o755)); err != nil {
			t.Fatal(err)
		}
	}

	runbooks = map[string]starter.Runbook{}
	for _, disaster := range starter.Disasters {
		r, err := generate.Starter(o, disaster)
		if err != nil && !errors.Is(err, starter.ErrNoFit) {
			t.Fatal(err)
		}
		runbooks[disaster] = r
	}
	return dir, runbooks
}
