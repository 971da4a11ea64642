package programs

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// The programs, by the names of their files.
const (
	APIServer         = "kube-apiserver"
	ControllerManager = "kube-controller-manager"
	Scheduler         = "kube-scheduler"
)

var names = []string{APIServer, ControllerManager, Scheduler}

// Variable is the environment variable that usually holds the directory with Kubernetes' programs for tests.
const Variable = "KUBEBUILDER_ASSETS"

// Find returns a directory with the programs: dir, unless it is "". Otherwise it takes them from the directory in
// Variable or from beside this program, where a release has them, or builds them from fixtures/controlplane in a
// checkout. It calls say before a build.
func Find(ctx context.Context, dir string, say func(format string, args ...any)) (string, error) {
	if dir != "" {
		return given(dir)
	}
	var passed []string
	for _, dir := range []string{os.Getenv(Variable), besideThis()} {
		if dir == "" {
			continue
		}
		missing := missingFrom(dir)
		if len(missing) == 0 {
			return filepath.Abs(dir)
		}
		passed = append(passed, fmt.Sprintf("%s has no %s", dir, strings.Join(missing, ", ")))
	}
	source, err := checkout()
	if err != nil {
		return "", hint.Add(fmt.Errorf("there is no control plane of Kubernetes: %s", strings.Join(append(passed, err.Error()), "; ")),
			"download %s of one version from https://dl.k8s.io, and name their directory by --kubernetes-bin or %s", strings.Join(names, ", "), Variable)
	}
	return build(ctx, source, say)
}

func given(dir string) (string, error) {
	if missing := missingFrom(dir); len(missing) > 0 {
		return "", hint.Add(fmt.Errorf("--kubernetes-bin %s: there is no %s that can be run", dir, strings.Join(missing, ", no ")),
			"https://dl.k8s.io has %s of every version", strings.Join(names, ", "))
	}
	return filepath.Abs(dir)
}

// missingFrom lists the programs that a directory lacks.
func missingFrom(dir string) (missing []string) {
	for _, name := range names {
		if info, err := os.Stat(filepath.Join(dir, name)); err != nil || !info.Mode().IsRegular() || info.Mode()&0o111 == 0 {
			missing = append(missing, name)
		}
	}
	return missing
}

func besideThis() string {
	self, err := os.Executable()
	if err != nil {
		return ""
	}
	return filepath.Dir(self)
}

// module is where the source of the programs lies in a checkout of firedrill.
const module = "fixtures/controlplane"

// checkout returns the directory of the module, in this directory or one above.
func checkout() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	for {
		source := filepath.Join(dir, module)
		if _, err := os.Stat(filepath.Join(source, "go.mod")); err == nil {
			return source, nil
		}
		if dir == filepath.Dir(dir) {
			return "", errors.New("this directory is not a checkout of firedrill, in which they could be built")
		}
		dir = filepath.Dir(dir)
	}
}
