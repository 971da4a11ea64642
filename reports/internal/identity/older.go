package identity

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// parseInputs reads the inputs from the command that runs a drill again. Reports from older versions have them only there.
func parseInputs(command string) harness.Inputs {
	keys, _ := strconv.Atoi(cmp.Or(flagValues(command, "--preload-keys")...)) // 0 without that flag
	return harness.Inputs{
		Runbook:     cmp.Or(flagValues(command, "--runbook")...),
		Sections:    flagValues(command, "--section"),
		EtcdArgs:    flagValues(command, "--etcd-arg"),
		Kubernetes:  slices.Contains(quotedWord.FindAllString(command, -1), "--kubernetes=true"),
		PreloadKeys: keys,
		OwnSnapshot: len(flagValues(command, "--preload-from")) > 0,
	}
}

var (
	// quotedWord matches one argument in the command that runs a drill again.
	quotedWord = lazyregexp.New(`(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s'"\\])+`)
	quotedPart = lazyregexp.New(`'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)`)
)

// flagValues returns the values of a flag in the command that runs a drill again.
func flagValues(command, flag string) (values []string) {
	args := quotedWord.FindAllString(command, -1)
	for i := 1; i < len(args); i++ {
		if args[i-1] == flag {
			values = append(values, quotedPart.ReplaceAllString(args[i], "$1$2$3"))
		}
	}
	return values
}
