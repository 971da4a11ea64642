package password

import (
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// urlHost captures the scheme and the host of a URL.
var urlHost = lazyregexp.New(`^(\w+://)(?:[^/@]*@)?([\w.-]+)`)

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

// learnShellFile learns from a file that may be a script or have settings. Each line of a key or of a list would parse as a
// command, so only a file with #! has commands.
func (m *Masker) learnShellFile(text string) {
	if strings.HasPrefix(text, "#!") {
		m.keepCommand(text)
	}
	if !strings.Contains(text, "=") {
		return
	}
	tree, err := shellscan.Parse("", text)
	if err != nil {
		return
	}

	if m.literals == nil {
		m.literals = literalValues{}
	}
	for _, comment := range commentedAssignment.FindAllString(text, -1) {
		m.literals.add(comment)
	}
	for node := range syntax.Preorder(tree) {
		switch n := node.(type) {
		case *syntax.Assign:
			if n.Name != nil && (n.Array != nil || (n.Value != nil && n.Value.Lit() != "=")) { // base64 may end with = or ==
				m.learnAssignment(text, n, n.Name.Value, assignedLiterals(text, []*syntax.Assign{n}))
			}
		case *syntax.ParamExp:
			if assignsDefault(n) {
				m.learnAssignment(text, n, n.Param.Value, literalsIn(n.Exp.Word.Parts))
			}
		}
	}
}

// learnAssignment adds a variable's name to the vocabulary, and so a path or a server that it gets. Any other value may be a secret.
func (m *Masker) learnAssignment(text string, assignment syntax.Node, name string, literals []span) {
	m.vocabulary().Learn(name)
	written := text[assignment.Pos().Offset():assignment.End().Offset()]
	isOneLine := assignment.Pos().Line() == assignment.End().Line()

	mayBeSecret := !isOneLine && len(literals) > 0
	for _, s := range literals {
		literal := text[s.start:s.end]
		switch url := urlHost.FindStringSubmatch(literal); {
		case isOneLine && affectsEvaluation(literal):
			if !isOrdinary(literal) {
				m.vocabulary().Learn(literal)
			}
		case isOneLine && url != nil:
			m.vocabulary().Learn(url[1:]...)
			mayBeSecret = true
		default:
			mayBeSecret = true
		}
	}
	if mayBeSecret {
		m.literals.add(written)
	}
}
