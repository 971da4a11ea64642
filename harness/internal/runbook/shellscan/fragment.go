package shellscan

import (
	"errors"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// endings are suffixes that may make a truncated command, or the head of a compound command, parse. Their dummy command x is
// not reported.
var endings = []string{"\ndo x; done", "\nx; done", "\nthen x; fi", "\nx; fi", "\nx; }", "\nesac", "\nx", `"`, `'`, ")", `)"`}

var (
	// documentStart matches the redirection of a here-document, but no here-string and no shift of a number.
	documentStart = lazyregexp.New(`(^|[^<])<<-?\s*['"\\]?[A-Za-z_]`)
	// outerSyntax matches the parts of a line that belong to a compound command around it: the "el" of elif, other keywords, and
	// the pattern and the end of an item of case.
	outerSyntax = lazyregexp.New(`^\s*((el)(if )|(then|else|do|done) |[^\s()]+\) )|;;\s*$`)
)

// fragment reads text that is not a complete script. For example, a trace or a single line may contain only the head of a loop,
// and commands stored in evidence may be truncated.
func (r *reader) fragment(s source, problem error, in scope) {
	in.unparsed = true
	in.login.indirect = true
	if file := completed(s.text, problem); file != nil {
		r.list(s, file.Stmts, in)
		return
	}
	read := 0 // the number of lines read so far
	for stmt, err := range Statements(s.text) {
		if err != nil || !strings.Contains(s.text, "\n") {
			break
		}
		r.statement(s, stmt, in)
		read = int(stmt.End().Line())
	}
	for i, text := range strings.Split(s.text, "\n") {
		if i >= read {
			r.line(source{outerSyntax.ReplaceAllString(text, "$3"), s.line + i}, in)
		}
	}
}

// completed parses text with each of the endings appended, and returns the first syntax tree that results, or nil.
func completed(text string, problem error) *syntax.File {
	candidates := endings
	if open, ok := errors.AsType[openDocumentError](problem); ok {
		candidates = []string{"\n" + open.delimiter}
	} else if !syntax.IsIncomplete(problem) {
		return nil
	}
	for _, ending := range candidates {
		if file, err := Parse("", text+ending); err == nil {
			return file
		}
	}
	return nil
}

// line reads one line of a fragment. If the line cannot be parsed, it is split at white space.
func (r *reader) line(s source, in scope) {
	file, err := Parse("", s.text)
	if err != nil {
		file = completed(s.text, err)
	}
	if file != nil {
		r.list(s, file.Stmts, in)
		return
	}
	argv := strings.Fields(s.text)
	r.command(simple{argv: argv, lines: slices.Repeat([]int{s.line}, len(argv)), text: strings.TrimSpace(s.text)}, in)
}

// OpensDocument reports whether a line seems to begin a here-document. The line need not parse, and may have a prompt.
func OpensDocument(line string) bool { return documentStart.MatchString(line) }

// OpensQuote reports whether a line seems to open a quote without closing it.
func OpensQuote(line string) bool {
	return strings.Count(line, `"`)%2 == 1 || strings.Count(line, "'")%2 == 1
}
