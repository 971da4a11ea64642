package shellscan

import (
	"iter"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// Parse returns the syntax tree of a bash script, for a caller that rewrites or interprets it. Errors begin with name.
func Parse(name, text string) (*syntax.File, error) { return parseAs(syntax.LangBash, name, text) }

// ParsePOSIX is Parse for a script of sh. The parser refuses [[, but dash runs it as a command that is not found.
func ParsePOSIX(name, text string) (*syntax.File, error) {
	const standIn = "\x01\x01 " // it has the same length, so that the offsets stay
	file, err := parseAs(syntax.LangPOSIX, name, strings.ReplaceAll(text, "[[ ", standIn))
	if err != nil {
		return nil, err
	}
	for node := range syntax.Preorder(file) {
		switch n := node.(type) {
		case *syntax.Lit:
			n.Value = strings.ReplaceAll(n.Value, standIn[:2], "[[")
		case *syntax.SglQuoted:
			n.Value = strings.ReplaceAll(n.Value, standIn[:2], "[[")
		}
	}
	return file, nil
}

func parseAs(dialect syntax.LangVariant, name, text string) (*syntax.File, error) {
	file, err := syntax.NewParser(syntax.Variant(dialect)).Parse(strings.NewReader(text), name)
	if err == nil {
		err = checkDocuments(name, text, file)
	}
	return file, err
}

// parseAny returns nil if the text is not a script in any dialect.
func parseAny(text string) *syntax.File {
	for _, dialect := range []syntax.LangVariant{syntax.LangBash, syntax.LangPOSIX, syntax.LangMirBSDKorn, syntax.LangZsh} {
		if parsed, err := parseAs(dialect, "", text); err == nil {
			return parsed
		}
	}
	return nil
}

// Statements returns the statements of a bash script, up to its first syntax error. The here-document of a statement may be
// missing until the next one has been read.
func Statements(text string) iter.Seq2[*syntax.Stmt, error] {
	return func(yield func(*syntax.Stmt, error) bool) {
		var read syntax.File
		for stmt, err := range syntax.NewParser().StmtsSeq(strings.NewReader(text)) {
			if !yield(stmt, err) || err != nil {
				return
			}
			read.Stmts = append(read.Stmts, stmt)
		}
		if err := checkDocuments("", text, &read); err != nil {
			yield(nil, err)
		}
	}
}

// Variable is one expansion of a variable.
type Variable struct {
	Name        string // also 1, @ or #
	HasDefault  bool   // as in ${A:-b}, but not in ${A:-}
	Indirect    bool   // as in ${!A}
	TrimsSuffix bool   // as in ${A%/*}
	Optional    bool   // it may be unset, as in ${A:-b}, ${A:-} and ${A:+b}
	Line        int    // from 1
}

// Variables returns the variables that the shell expands in a text, in order. The text may be the head of a loop.
func Variables(text string) (found []Variable) {
	var root syntax.Node
	if file, err := Parse("", text); err == nil {
		root = file
	} else if word, err := syntax.NewParser().Document(strings.NewReader(text)); err == nil && word != nil {
		root = word
	} else {
		return nil
	}
	for node := range syntax.Preorder(root) {
		if p, ok := node.(*syntax.ParamExp); ok && p.Param != nil {
			hasDefault := p.Exp != nil && p.Exp.Word != nil && strings.ContainsAny(p.Exp.Op.String(), "-=")
			optional := p.Exp != nil && strings.ContainsAny(p.Exp.Op.String(), "-=+")
			trimsSuffix := p.Exp != nil && (p.Exp.Op == syntax.RemSmallSuffix || p.Exp.Op == syntax.RemLargeSuffix)
			found = append(found, Variable{
				Name: p.Param.Value, HasDefault: hasDefault, Indirect: p.Excl, TrimsSuffix: trimsSuffix, Optional: optional, Line: int(p.Pos().Line()),
			})
		}
	}
	return found
}

// source is a text whose commands are read: the whole text, or a script within it.
type source struct {
	text string
	line int // the line of the whole text at which it begins
}

// of returns the source text of a node.
func (s source) of(node syntax.Node) string {
	to := min(int(node.End().Offset()), len(s.text))
	return s.text[min(int(node.Pos().Offset()), to):to]
}

func (s source) lineOf(node syntax.Node) int { return s.line + int(node.Pos().Line()) - 1 }

// These remove the backslashes that a shell removes. They keep line continuations, so that a quoted script keeps its line
// numbers.
var (
	inQuotes   = strings.NewReplacer(`\$`, `$`, "\\`", "`", `\\`, `\`, `\"`, `"`)
	inDocument = strings.NewReplacer(`\$`, `$`, "\\`", "`", `\\`, `\`)
)

// word returns a word without its quotes. Expansions stay as typed.
func (s source) word(w *syntax.Word) string {
	var text strings.Builder
	for _, part := range w.Parts {
		switch p := part.(type) {
		case *syntax.Lit:
			for i := 0; i < len(p.Value); i++ {
				if p.Value[i] == '\\' && i+1 < len(p.Value) {
					i++
				}
				text.WriteByte(p.Value[i])
			}
		case *syntax.SglQuoted:
			text.WriteString(p.Value)
		case *syntax.DblQuoted:
			_, inner, _ := strings.Cut(s.of(p), `"`)
			text.WriteString(inQuotes.Replace(strings.TrimSuffix(inner, `"`)))
		default:
			text.WriteString(s.of(p))
		}
	}
	return text.String()
}

// document returns the text of a here-document or a here-string.
func (s source) document(r *syntax.Redirect) source {
	switch {
	case r.Op == syntax.WordHdoc:
		return source{s.word(r.Word), s.lineOf(r.Word)}
	case r.Hdoc == nil:
		return source{"", s.lineOf(r)}
	}
	delimiter := s.word(r.Word)
	text := strings.TrimSuffix(strings.TrimSuffix(s.of(r.Hdoc), "\n"), delimiter)
	if s.of(r.Word) == delimiter { // it is not quoted
		text = inDocument.Replace(text)
	}
	return source{text, s.lineOf(r.Hdoc)}
}
