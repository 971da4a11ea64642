package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/runbookscan"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// allowUnsafe is the flag that runs a runbook which checkRunbook refuses.
const allowUnsafe = "allow-unsafe-runbook"

// maxRisksShown keeps the hints of a refusal on the screen.
const maxRisksShown = 8

// checkRunbook refuses a runbook that was written for real servers. One that also calls firedrill only gets a warning,
// because it may choose between a drill and production itself.
func (a *app) checkRunbook(r ownRunbook) error {
	if r.path == "" {
		return nil
	}
	path, err := filepath.Abs(r.path)
	if err != nil {
		return fmt.Errorf("--runbook: %w", err)
	}
	found := runbookscan.File(path, os.Environ())
	risks := listRisks(found.Risks, filepath.Dir(path))
	if risks != "" && !found.CallsFiredrill && !r.unsafe {
		err := fmt.Errorf("--runbook: %s is refused, because it would act on this machine or on real servers, and never calls firedrill:%s", r.path, risks)
		err = hint.Add(err, "a runbook runs here, with your files and keys; reach the drill's hosts by `firedrill host exec HOST -- COMMAND` and `firedrill host stop HOST`")
		err = hint.Add(err, "`firedrill runbook new SCENARIO` writes an example")
		return hint.Add(err, "if these commands do no harm here, --%s runs it as it is", allowUnsafe)
	}
	if risks != "" {
		a.console.Say("%s", harness.Printable(fmt.Sprintf("warning: %s may act on this machine or on real servers, outside the drill:%s", r.path, risks)))
	}
	if found.Unchecked != "" {
		a.console.Say("%s", harness.Printable(fmt.Sprintf("warning: %s was not fully checked for commands that act outside the drill: %s", r.path, found.Unchecked)))
	}
	return nil
}

// listRisks returns two lines for each risk. Files below dir are named from there.
func listRisks(risks []runbookscan.Risk, dir string) string {
	var list strings.Builder
	for _, r := range risks[:min(len(risks), maxRisksShown)] {
		fmt.Fprintf(&list, "\n  %s, line %d: %s\n      %s", strings.TrimPrefix(r.File, dir+"/"), r.Line, r.Reason, r.Command)
	}
	if more := len(risks) - maxRisksShown; more > 0 {
		fmt.Fprintf(&list, "\n  and %d more", more)
	}
	return list.String()
}
