package password

import (
	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// passedVariable matches a variable with its value, as in `docker run -e NAME=VALUE`, and captures its name.
	passedVariable = lazyregexp.New(`\b([A-Z][A-Z\d_]*)=[^\s/]\S*`)
	// absolutePath captures a path in a message, and its first directory.
	absolutePath = lazyregexp.New(`(?:^|[\s'"‘])(/([a-z]{3,})/[\w./@-]+)`)
	// snapshotOrUnit captures the name of a snapshot or of a systemd unit.
	snapshotOrUnit = lazyregexp.New(`([\w@.-]+\.(?:db(?:\.(?:age|gpg|gz|part|xz|zst))*|service|socket|timer|target|mount))\.?(?:$|[^\w.-])`)
)

// keepVocabulary masks the words that are not in the vocabulary.
func (m *Masker) keepVocabulary(text string) string {
	text = m.replaceSpans(text, nil) // a known password may consist of several words
	m.keepFilesAndUnits(text)
	return m.vocabulary.ReplaceOthers(text, func(string) string { return mask })
}

// keepFilesAndUnits adds those in a text to the vocabulary, because a check may look for them in an error.
func (m *Masker) keepFilesAndUnits(text string) {
	for _, path := range absolutePath.FindAllStringSubmatch(text, -1) {
		if m.vocabulary.Has(path[2]) { // a line of base64 may begin with a slash too
			m.vocabulary.Add(path[1])
		}
	}
	for _, name := range snapshotOrUnit.FindAllStringSubmatch(text, -1) {
		m.vocabulary.Add(name[1])
	}
}

// KeepWords declares texts that results show anyway, and that checks look for in output. Their words stay visible after a shell
// has printed a value.
func (m *Masker) KeepWords(texts ...string) {
	m.vocabulary.Add(texts...)
}

// KeepCommand is like KeepWords, for the arguments and the variables of a command or a script.
func (m *Masker) KeepCommand(script string) {
	tree, err := shellscan.Parse("", script)
	if err != nil {
		return
	}
	for node := range syntax.Preorder(tree) {
		switch n := node.(type) {
		case *syntax.CallExpr:
			for _, argument := range n.Args {
				m.keepLiterals(argument.Parts)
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
