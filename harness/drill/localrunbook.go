package drill

import (
	"cmp"
	"fmt"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// checkLocalRunbooks returns an error if a runbook would run on this machine without the user's consent, or cannot run here.
func (p *plan) checkLocalRunbooks(o Options) error {
	if p.layout != nil {
		return nil
	}
	for _, step := range p.steps {
		if program, ok := step.Do.(harness.Executable); ok {
			if err := checkLocalRunbook(program.Path, o); err != nil {
				return hint.ForOptions(err, "runbook")
			}
		}
	}
	return nil
}

func checkLocalRunbook(path string, o Options) error {
	const addCluster = "add --cluster systemd, --cluster kubeadm or --cluster DIR"
	name := cmp.Or(o.RunbookName, path)
	if kind := runbook.ClusterOnlyKind(path); kind != "" {
		return hint.Add(fmt.Errorf("%s, %s, requires --cluster", name, kind), addCluster)
	}
	if !o.AllowUnsafeRunbook {
		err := hint.Add(fmt.Errorf("%s would run on this machine, with your files, keys and network", name), addCluster+" to run it in isolated containers")
		return hint.Add(err, "if it acts only through `firedrill host`, pass --allow-unsafe-runbook (in Go, set AllowUnsafeRunbook)")
	}

	if named, err := filepath.Abs(name); err == nil && named == path {
		return operator.Check(name) // its errors quote the path
	}
	return operator.Check(path)
}
