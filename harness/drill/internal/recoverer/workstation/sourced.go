package workstation

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/traced"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

const (
	// quotedPart matches a part of a word that may contain any character.
	quotedPart = `"[^"]*"|\$\{[^}]*\}`
	// isSet matches a condition that only asks whether a variable has a value, also by a comparison as in "x$NAME" != x.
	isSet = `(?:! )?(?:-[nz] )?(?:` + quotedPart + `|[^\s"])+(?: !?==? (?:""|''|"?[xX]"?))?`
)

var (
	// usesOnlyValues matches the builtins that set a default or test a value, such as : "${NAME:=VALUE}" and [ "$NAME" = none ].
	usesOnlyValues = lazyregexp.New(`^(: |(\[|test) (! )?(-[nz] |[^-!]))`)
	// checksIfSet matches a command such as : "${NAME:?}" or [ -n "$NAME" ], unless it writes a file or has another condition.
	checksIfSet = lazyregexp.New(`^(?:(?::|true) (?:` + quotedPart + `|[^"<>])*|` +
		`(?:test|\[\[?) ` + isSet + `(?: (?:-[ao]|&&|\|\|) ` + isSet + `)*(?: \]\]?)?)(?: [2&]?> /dev/null| 2>&1)*$`)
)

// origin says where a command is written.
type origin int

const (
	inScript          origin = iota // in the script that runs, or in a block of a Markdown runbook
	inSettings                      // in an evaluated text, or in a sourced file outside of its functions
	inSourcedFunction               // in a function of a sourced file, or in one that the script has inherited
)

// originOf returns the origin that the flags of an event show. They do not show an evaluated text.
func originOf(flags string) origin {
	switch {
	case strings.Contains(flags, "s"):
		return inSettings
	case strings.Contains(flags, "l"):
		return inSourcedFunction
	}
	return inScript
}

// hideValues removes the values from an assignment in a sourced file or an evaluated text. These often have secrets that no rule
// would recognise, and that the recovery never uses. rest is the text of the command that does not fit into its event.
func (t *trace) hideValues(e *event, rest string, from origin) {
	t.hidden = hiddenEcho{}
	whole := e.text + rest
	if passwords := t.secrets.passwords; passwords != nil && passwords.HasSource() && checksIfSet.MatchString(whole) {
		e.expanded = "" // the value may be a secret that no program uses
	}

	substitutions := &t.inFiles
	if from == inScript { // the commands in a value have the flags of its assignment
		substitutions = &t.inEval
	}
	from = t.learnSourced(e.place, whole, from)
	if from != inScript {
		substitutions.Add(whole)
	}
	if e.level%levelsPerScript > 0 { // a subshell may be the substitution in a value
		if masked := substitutions.Mask(whole); masked != whole {
			whole = masked
			e.text = words.Clip(masked, maxTraced)
			e.expanded = ""
		}
	}
	if from == inScript {
		return
	}

	if masked := password.WithoutValues(whole); masked != whole {
		e.text = words.Clip(masked, maxTraced)
	}
	e.expanded = password.WithoutValues(e.expanded)
	if from == inSourcedFunction { // it may do the recovery, so its tests and its output are like those of the script
		return
	}

	e.text = password.WithoutValues(e.text) // the cut may have left an assignment without its program
	runsProgram := shellscan.Runs(whole) && !usesOnlyValues.MatchString(whole)
	if !runsProgram { // a program's output may have an error
		t.hidden.command = e.text
		e.expanded = ""
	}
}

// learnSourced tells the masking about a command if it is in a sourced file or an evaluated text. It returns the command's origin,
// which it corrects for an evaluated text.
func (t *trace) learnSourced(place, command string, from origin) origin {
	file := location.Parse(cmp.Or(framesOf(place)...)).Innermost().File
	if from != inScript && t.sourced != nil {
		t.sourced.Store(file, true)
	}

	passwords := t.secrets.passwords
	if from == inSettings {
		passwords.LearnSourced(file, command)
	} else if passwords != nil && passwords.LearnIfEvaluated(command) {
		return inSettings
	}
	return from
}

// prepareMasking tells the masking of output about a command. If it does work, its words may be shown, and the echo of an earlier
// value has ended. The latter is not certain beside another process, or in a loop that reads a script's output and prints it.
func (t *trace) prepareMasking(e event) {
	t.mayLag = t.mayLag || e.job != "" || errorRelay.MatchString(e.text)
	t.hasOwnOutput = false
	if t.secrets.passwords != nil && traced.OnlyPrints(e.text) {
		t.secrets.passwords.KeepCommand(e.text) // not its expansion, which may be a value that no program uses
	}

	asks := func(c shellscan.Call) bool { return c.Is(shellscan.Asks) }
	works := traced.Works(harness.TracedCommand{Text: e.text, Function: e.function})
	if t.echo == nil || !works || slices.ContainsFunc(shellscan.Calls(e.text), asks) {
		return
	}
	t.secrets.passwords.KeepCommand(cmp.Or(e.expanded, e.text))

	if !t.mayLag && !e.piped && e.level%levelsPerScript == 0 {
		t.echo.NextCommand()
		t.hasOwnOutput = true
	}
}

// errorRelay matches where a script passes its errors to another process, which may print them after the next command has begun.
var errorRelay = lazyregexp.New(`>\(|2>&1 *\|`)

// hasRelay reports whether a runbook or a script that it calls has an errorRelay. No event shows that of a group or a loop.
func hasRelay(rb *runbook.Runbook) bool {
	return errorRelay.MatchString(rb.Source) || slices.ContainsFunc(rb.Scripts, func(s runbook.CalledScript) bool { return errorRelay.MatchString(s.Source) })
}

// ownOutput returns the next output as the last command keeps it. That is masked by itself later, so it must not begin in a value.
func (t *trace) ownOutput(printed []byte) []byte {
	if t.echo == nil || t.hasOwnOutput {
		return printed
	}
	return []byte(t.echo.Part(string(printed)))
}

// hiddenEcho keeps `set -x` from printing the values in a sourced command that runs no program. Unlike the masking of all output,
// it knows where the echo ends, and needs no known prompt.
type hiddenEcho struct {
	command  string // as written, without its values; "" if no such command runs
	isEchoed bool   // the echo has begun. It may have several lines.
}

// filter returns the output to keep.
func (h *hiddenEcho) filter(printed []byte) []byte {
	switch {
	case h.isEchoed:
		return nil
	case h.command != "" && bytes.HasPrefix(printed, []byte("+")):
		h.isEchoed = true
		return []byte("+ " + h.command + "\n")
	}
	return printed
}
