package password

import (
	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/withhold"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// absolutePath captures a path in a message, and its first directory.
	absolutePath = lazyregexp.New(`(?:^|[\s'"‘])(/([a-z]{3,})/[\w./@-]+)`)
	// snapshotOrUnit captures the name of a snapshot or of a systemd unit.
	snapshotOrUnit = lazyregexp.New(`([\w@.-]+\.(?:db(?:\.(?:age|gpg|gz|part|xz|zst))*|service|socket|timer|target|mount))\.?(?:$|[^\w.-])`)
)

// vocabulary returns the words that may stay where an output may have a value. They are the usual words of messages, the words of
// the user's commands, and the variables, paths and servers in the user's files.
func (m *Masker) vocabulary() *withhold.Filter {
	if m.words == nil {
		m.words = withhold.New()
	}
	return m.words
}

// keepVocabulary masks all other words, except for the files and units that a check may look for in an error.
func (m *Masker) keepVocabulary(text string) string {
	text = m.replaceSpans(text, nil) // a known password may consist of several words
	words := m.vocabulary()
	for _, path := range absolutePath.FindAllStringSubmatch(text, -1) {
		if words.Mask(path[2], mask) != mask { // a line of base64 may begin with a slash too
			words.Learn(path[1])
		}
	}
	for _, name := range snapshotOrUnit.FindAllStringSubmatch(text, -1) {
		words.Learn(name[1])
	}
	return words.Mask(text, mask)
}

// KeepWords declares texts that results show anyway, and that checks look for in output. Their words stay visible after a shell
// has printed a value.
func (m *Masker) KeepWords(texts ...string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.vocabulary().Learn(texts...)
}

// KeepCommand is like KeepWords, for the arguments and the variables of a command or a script.
func (m *Masker) KeepCommand(script string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.keepCommand(script)
}

func (m *Masker) keepCommand(script string) {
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
				m.vocabulary().Learn(n.Param.Value)
			}
		}
	}
}

// keepLiterals adds the text of a word to the vocabulary, without that of its expansions, which may assign a value.
func (m *Masker) keepLiterals(parts []syntax.WordPart) {
	for _, part := range parts {
		switch p := part.(type) {
		case *syntax.Lit:
			m.vocabulary().Learn(p.Value)
		case *syntax.SglQuoted:
			m.vocabulary().Learn(p.Value)
		case *syntax.DblQuoted:
			m.keepLiterals(p.Parts)
		}
	}
}
