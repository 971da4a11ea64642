package drill

import (
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/runbookscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/userdir/memo"
)

// RunbookScan says whether a runbook may run on this machine, as it does in a drill without Options.Cluster.
type RunbookScan struct {
	Kind           string // set for a Markdown runbook or a playbook, which require Options.Cluster; "": a program
	Risks          []RunbookRisk
	CallsFiredrill bool
	Unchecked      string // why some or all of the runbook was not scanned; "": the scan is complete
}

// RunbookRisk is a command that acts on this machine or on real servers.
type RunbookRisk struct {
	File    string
	Line    int
	Command string // as it is written, without secrets
	Reason  string
}

// ScanRunbook looks for risky commands in the runbook at an absolute path, without running it. environment lists the variables
// that the runbook would inherit.
func ScanRunbook(path string, environment []string) RunbookScan {
	return scanRunbook(path, environment, nil)
}

func scanRunbook(path string, environment []string, cache *InputCache) RunbookScan {
	if kind := runbookscan.Kind(path); kind != "" {
		return RunbookScan{Kind: kind}
	}
	found := analyzeLocal(path, environment, cache)
	scan := RunbookScan{CallsFiredrill: found.CallsFiredrill, Unchecked: found.Unchecked}
	if len(found.Risks) == 0 {
		return scan
	}

	var masker password.Masker
	for _, file := range found.Files {
		masker.LearnFile(file.Path, file.Text)
	}
	for _, risk := range found.Risks {
		risk.Command = masker.Source(risk.File, risk.Command)
		risk.Reason = masker.Known(risk.Reason)
		scan.Risks = append(scan.Risks, RunbookRisk(risk))
	}
	return scan
}

// analyzeLocal analyzes a runbook that runs on this machine. Callers share the result.
func analyzeLocal(path string, environment []string, cache *InputCache) runbookscan.Result {
	found, _ := memo.Get(cache, path, environment, func() (runbookscan.Result, error) {
		return runbookscan.File(path, environment), nil
	})
	return found
}
