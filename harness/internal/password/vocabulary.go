package password

import (
	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// passedVariable matches a variable with its value, as in `docker run -e NAME=VALUE`, and captures its name.
	passedVariable = lazyregexp.New(`\b([A-Z][A-Z\d_]*)=[^\s/]\S*`)
	// printCommand matches the rest of a line from a command that prints a message, also within ssh.
	printCommand = lazyregexp.New(`\b(?:echo|printf|log|info|warn|die|fail) .*`)
	// literalKey captures a word before an equals sign.
	literalKey = lazyregexp.New(`(?:^|[^\w\n])(\w+)=`)
)

// KeepWords declares texts that results show anyway, and that checks look for in output. Their words stay visible after a shell
// has printed a value.
func (m *Masker) KeepWords(texts ...string) {
	m.vocabulary.Add(texts...)
}

// KeepCommand is like KeepWords, for the arguments and the variables of a command or a script, except for the values that it assigns.
func (m *Masker) KeepCommand(script string) {
	script = WithoutValues(script)
	tree, err := shellscan.Parse("", script)
	if err != nil {
		return
	}
	for _, message := range printCommand.FindAllString(script, -1) {
		m.noteKeys(message)
	}
	for node := range syntax.Preorder(tree) {
		switch n := node.(type) {
		case *syntax.CallExpr:
			for _, argument := range n.Args {
				m.keepLiterals(argument.Parts)
			}
		case *syntax.Redirect:
			if n.Hdoc != nil {
				m.noteKeys(script[n.Hdoc.Pos().Offset():min(len(script), int(n.Hdoc.End().Offset()))])
			}
		case *syntax.ParamExp:
			if n.Param != nil {
				m.vocabulary.Add(n.Param.Value)
			}
		}
	}
}

// keepLiterals adds the text of a word to the vocabulary, without that of its expansions, which may assign a value.
func (m *Masker) keepLiterals(parts []syntax.WordPart) {
	keep := func(text string) { m.vocabulary.Add(passedVariable.ReplaceAllString(text, "$1")) }
	for _, part := range parts {
		switch p := part.(type) {
		case *syntax.Lit:
			keep(p.Value)
		case *syntax.SglQuoted:
			keep(p.Value)
		case *syntax.DblQuoted:
			m.keepLiterals(p.Parts)
		}
	}
}

// noteKeys notes the names that a message has before an equals sign, unless they begin a line as in a file of settings.
func (m *Masker) noteKeys(text string) {
	for _, key := range literalKey.FindAllStringSubmatch(text, -1) {
		m.spelledOut.Store(key[1], nil)
	}
}
