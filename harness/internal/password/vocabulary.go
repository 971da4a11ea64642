package password

import (
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/withhold"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// urlHost captures the scheme and the host of a URL.
var urlHost = lazyregexp.New(`^(\w+://)(?:[^/@]*@)?([\w.-]+)`)

// vocabulary returns the words that may stay where an output may have a value. They are the usual words of messages, the words of
// the user's commands, and the variables, paths and hosts in the user's files.
func (m *Masker) vocabulary() *withhold.Filter {
	if m.words == nil {
		m.words = withhold.New()
	}
	return m.words
}

// keepVocabulary masks all other words. It masks the known passwords first, because they may consist of several words.
func (m *Masker) keepVocabulary(text string) string {
	return m.vocabulary().Mask(m.replaceSpans(text, nil), mask)
}

// KeepWords declares texts that results show anyway, and that checks look for in output. Their words stay visible after `set -x`
// has printed a value.
func (m *Masker) KeepWords(texts ...string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.vocabulary().Learn(texts...)
}

// LearnCommand is like Learn, for a command that is about to run. It remembers no password.
func (m *Masker) LearnCommand(command string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.learnCommands(command)
}

// learnCommands adds the commands of a script to the vocabulary, and notes the files that it sources.
func (m *Masker) learnCommands(script string) {
	tree, err := shellscan.Parse("", script)
	if err != nil {
		return
	}
	m.sourced.addScript(script, tree)
	m.learnVariableWords(script, tree)
	for node := range syntax.Preorder(tree) {
		if call, ok := node.(*syntax.CallExpr); ok {
			for _, argument := range call.Args {
				m.vocabulary().Learn(sourceOf(script, argument))
			}
		}
	}
}

// learnShellFile learns from a file that may be a script or have settings. Each line of a key or of a list would parse as a
// command, so only a file with #! has commands.
func (m *Masker) learnShellFile(path, text string) {
	if strings.HasPrefix(text, "#!") {
		m.learnCommands(text)
	}
	if !strings.Contains(text, "=") {
		return
	}
	if tree, err := shellscan.Parse("", text); err == nil {
		m.learnVariableWords(text, tree)
		m.sourced.addFile(path, text, tree)
	}
}

// learnVariableWords adds the names of the assigned variables to the vocabulary, and the paths and hosts among their values.
func (m *Masker) learnVariableWords(text string, tree *syntax.File) {
	for node := range syntax.Preorder(tree) {
		a, ok := node.(*syntax.Assign)
		if !ok || a.Name == nil || a.Value == nil || a.Value.Lit() == "=" { // the last line of base64 may end with = or ==
			continue
		}
		m.vocabulary().Learn(a.Name.Value)
		if a.Pos().Line() != a.End().Line() {
			continue
		}
		for _, s := range literalsIn(a.Value.Parts) {
			literal := text[s.start:s.end]
			if url := urlHost.FindStringSubmatch(literal); url != nil {
				m.vocabulary().Learn(url[1:]...)
			} else if isPlainName(literal) && strings.ContainsAny(literal, "./") {
				m.vocabulary().Learn(literal)
			}
		}
	}
}

func sourceOf(text string, node syntax.Node) string {
	return text[node.Pos().Offset():node.End().Offset()]
}
