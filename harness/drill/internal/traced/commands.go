package traced

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// nameEnd matches the end of a program's name, so that test-restore is not taken for test.
const nameEnd = `([^\w./-]|$)`

// Commands that do none of a runbook's work.
var (
	exits    = lazyregexp.New(`^(exit|return)` + nameEnd)
	prints   = lazyregexp.New(`^(>&2 )?((echo|printf|logger)` + nameEnd + `|cat( >&2)? <<)`)
	sleeps   = lazyregexp.New(`^sleep` + nameEnd)
	controls = lazyregexp.New(`^((exit|return|break|continue|true|false|for|case|let|shift|local|test|date)` + nameEnd +
		`|: |:$|\[|\(\(|\w+\+?=(\$\(\(.*\)\)|"?\$\((date|expr)\b.*|[^(` + "`" + `]*)$)`)
)

// Commands by which a script decides.
var (
	probes     = lazyregexp.New(`^(! )?(command -[vV]|type|hash|which) `)
	ignores    = lazyregexp.New(`(^|\|\| )(true|:)$`)
	tests      = lazyregexp.New(`^(! )?(\[|test |case )`)
	ownSubject = lazyregexp.New(` -[defrsx] |\$\([^(]|\$\{?[1-9#]`) // of a test: a file, a command or an argument
	question   = lazyregexp.New(`^(\w+=\S* )*(read|select)( [^<]*)?$`)
)

// Works reports whether a command does more than to print, to wait, to count or to decide.
func Works(c harness.TracedCommand) bool {
	return !c.Function && !Prints(c.Text) && !Sleeps(c.Text) && !controls.MatchString(c.Text)
}

// Exits reports whether a command is `exit` or `return`.
func Exits(command string) bool { return exits.MatchString(command) }

// Prints reports whether a command prints a message.
func Prints(command string) bool { return prints.MatchString(command) }

// Sleeps reports whether a command is `sleep`.
func Sleeps(command string) bool { return sleeps.MatchString(command) }

// Probes reports whether a command asks if a program is installed.
func Probes(command string) bool { return probes.MatchString(command) }

// Tests reports whether a command is a test of the shell.
func Tests(command string) bool { return tests.MatchString(command) }

// Asks reports whether a command reads an answer.
func Asks(command string) bool { return question.MatchString(command) }
