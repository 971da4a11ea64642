package option

import (
	"errors"
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// flagInHint matches a flag in a hint. It also consumes quoted code and everything after "firedrill ", so that the flags of
// other commands are left unchanged.
var flagInHint = lazyregexp.New("`[^`]*`|firedrill .*|--([a-z][a-z0-9-]*)")

// FitHint adapts the hints of a validation error, which are written for `firedrill run`, to another command. If the command
// reads an option only from the plan, the flag is replaced with the plan's key. If the command does not support the option, the
// whole hint is replaced.
func FitHint(command Commands, hasPlan bool, err error) error {
	isRefusal := len(Causes(err)) > 0 || errors.Is(err, drill.ErrUnsuited)
	if command == 0 || !isRefusal {
		return err
	}

	var lines []string
	for line := range strings.SplitSeq(err.Error(), "\n") {
		if strings.HasPrefix(line, "hint: ") {
			line = fitLine(command, hasPlan, line)
		}
		lines = append(lines, line)
	}
	return errors.New(strings.Join(lines, "\n"))
}

func fitLine(command Commands, hasPlan bool, line string) string {
	var lacking Option
	fitted := flagInHint.ReplaceAllStringFunc(line, func(found string) string {
		o := Named(strings.TrimPrefix(found, "--"))
		if !o.Commands.Has(Run) || o.Commands.Has(command) {
			return found
		}
		readsRunbooks := hasPlan && (Test | GameDay).Has(command)
		if !readsRunbooks || o.Plan&Disaster == 0 {
			lacking = o
		}
		return "the plan's key `" + o.Name + ":`"
	})
	if lacking.Name == "" {
		return fitted
	}
	return fmt.Sprintf("hint: firedrill %s does not support this, because the option %s is only for %s", command.Names()[0], lacking.Name, words.And(lacking.TakenBy().Names()))
}
