package recovery

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Runbook is a user's program, in any language, that replaces a scenario's steps. It runs on the operator's machine and reaches
// the hosts only through `firedrill host …`, as an on-call engineer would through ssh.
type Runbook struct {
	Path string // absolute: the program runs in a directory of its own
}

// Steps returns a single step that runs the program. The program must check the cluster size itself.
func (p Runbook) Steps([]string) ([]harness.Step, error) {
	switch {
	case p.Path == "":
		return nil, fmt.Errorf("no runbook is specified")
	case !filepath.IsAbs(p.Path):
		return nil, fmt.Errorf("the runbook %s requires an absolute path, because it runs in a separate working directory", p.Path)
	case strings.Contains(p.Path, "{{"):
		// A step's text is a template.
		return nil, fmt.Errorf("the runbook %s has {{ in its path: rename or move it", p.Path)
	}
	return []harness.Step{{
		Name: "run " + filepath.Base(p.Path),
		Do:   harness.Executable{Path: p.Path},
		Why:  "your runbook replaces the documented steps",
	}}, nil
}
