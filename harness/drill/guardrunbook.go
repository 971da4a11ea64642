package drill

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/operator"
)

// maxRisksShown limits the list of risky commands, so that the error and its hints fit on the screen.
const maxRisksShown = 8

// GuardRunbook returns an error if a drill would run a runbook on this machine that was written for real servers, or that cannot
// run here. Without Options.Cluster, a runbook has the caller's files and keys, and Run only warns about that.
//
// With allowUnsafe, risky commands cause a warning instead. So they do in a script that also calls firedrill, because it may
// choose between a drill and production itself.
func GuardRunbook(s harness.Scenario, o Options, allowUnsafe bool) error {
	for _, r := range localRunbooks(s, o) {
		if err := r.check(allowUnsafe); err != nil {
			return err
		}
		r.warn(o.Warn)
	}
	return nil
}

// localRunbook is a program that a drill runs on this machine.
type localRunbook struct {
	name string // as the user knows it
	path string
	scan RunbookScan
}

// localRunbooks scans the programs that a drill would run on this machine. A scenario whose steps Validate refuses runs none.
func localRunbooks(s harness.Scenario, o Options) (found []localRunbook) {
	if o.Cluster != "" {
		return nil
	}
	if sized, err := resized(s, o, nil); err == nil { // Validate reports the error
		s = sized
	}
	if s.Recover == nil {
		return nil
	}
	steps, err := s.Recover.Steps(s.Given.Hosts())
	if err != nil {
		return nil
	}

	for _, step := range steps {
		if program, ok := step.Do.(harness.Executable); ok {
			path := program.Path
			scan := scanRunbook(path, os.Environ(), o.cache)
			found = append(found, localRunbook{name: cmp.Or(o.RunbookName, path), path: path, scan: scan})
		}
	}
	return found
}

func (r localRunbook) check(allowUnsafe bool) error {
	if r.scan.Kind != "" {
		return hint.Add(fmt.Errorf("%s, %s, requires --cluster", r.name, r.scan.Kind), "add --cluster systemd, --cluster kubeadm or --cluster DIR")
	}
	if len(r.scan.Risks) > 0 && !r.scan.CallsFiredrill && !allowUnsafe {
		err := fmt.Errorf("refusing to run %s, because it would act on this machine or on real servers, and never calls firedrill:%s", r.name, r.listRisks())
		err = hint.Add(err, "--cluster systemd or --cluster kubeadm runs the runbook unchanged in isolated containers; add --on each if it runs on the nodes")
		err = hint.Add(err, "without --cluster the runbook runs locally, with your files and keys, "+
			"and must use `firedrill host` to reach the drill's hosts; `firedrill runbook new SCENARIO` writes an example")
		return hint.Add(err, "if these commands are safe on this machine, pass --allow-unsafe-runbook to run the runbook anyway")
	}

	if named, err := filepath.Abs(r.name); err == nil && named == r.path {
		return operator.Check(r.name) // its errors quote the path
	}
	return operator.Check(r.path)
}

// warn reports what the scan found. If report is nil, it writes to standard error.
func (r localRunbook) warn(report func(text string)) {
	if report == nil {
		report = func(text string) { fmt.Fprintln(os.Stderr, "warning:", harness.Printable(text)) }
	}
	if len(r.scan.Risks) > 0 {
		report(fmt.Sprintf("%s may act on this machine or on real servers, outside the drill:%s", r.name, r.listRisks()))
	}
	if r.scan.Unchecked != "" {
		report(fmt.Sprintf("%s was not fully checked for commands that act outside the drill: %s", r.name, r.scan.Unchecked))
	}
}

// listRisks formats each risk as two lines. Paths are shown relative to the runbook's directory.
func (r localRunbook) listRisks() string {
	var list strings.Builder
	risks := r.scan.Risks
	for _, risk := range risks[:min(len(risks), maxRisksShown)] {
		file := strings.TrimPrefix(risk.File, filepath.Dir(r.path)+"/")
		fmt.Fprintf(&list, "\n  %s, line %d: %s\n      %s", file, risk.Line, risk.Reason, risk.Command)
	}
	if more := len(risks) - maxRisksShown; more > 0 {
		fmt.Fprintf(&list, "\n  and %d more", more)
	}
	return list.String()
}
