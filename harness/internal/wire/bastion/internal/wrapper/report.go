//go:build unix

package wrapper

import (
	"os"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

func init() {
	if len(os.Args) < 5 || os.Args[1] != "record" {
		return
	}
	switch kind := realstep.Kind(os.Args[2]); kind {
	case realstep.Lack, realstep.Probe, realstep.Call, realstep.GuessedImage: // each systemctl of a runbook waits for such a report
		report := realstep.Step{Kind: kind, Key: os.Args[3], Title: os.Args[4], Command: strings.Join(os.Args[5:], " ")}
		os.Exit(Step(report, func() realstep.Result { return realstep.Result{} }))
	}
}
