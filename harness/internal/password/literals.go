package password

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// arrayKey matches a key such as [10.0.0.1], which the parser reads as arithmetic.
	arrayKey = lazyregexp.New(`\[(?:[\w.:/$-]|\$\{\w+\})+\]`)
	// asSum turns most such keys into valid arithmetic, and keeps their variables.
	asSum = strings.NewReplacer(".", "+", ":", "+", "/", "+")
)

// parseForOffsets parses shell text. If that fails, it tries again after replacing what only bash accepts: keys of arrays, and bytes
// that are not UTF-8. The offsets stay the same.
func parseForOffsets(script string) (*syntax.File, error) {
	if tree, err := shellscan.Parse("", script); err == nil {
		return tree, nil
	}

	replaced := []byte(script)
	for i, r := range script {
		if r == utf8.RuneError && !strings.HasPrefix(script[i:], string(utf8.RuneError)) {
			replaced[i] = '_'
		}
	}
	for _, key := range arrayKey.FindAllStringIndex(script, -1) {
		copy(replaced[key[0]:], asSum.Replace(script[key[0]:key[1]]))
	}
	return shellscan.Parse("", string(replaced))
}

// literalsIn returns the literal text in a word, including the defaults of its variables, without the quotes.
func literalsIn(parts []syntax.WordPart) (found []span) {
	for _, part := range parts {
		end := int(part.End().Offset())
		switch p := part.(type) {
		case *syntax.Lit:
			found = append(found, span{start: int(p.Pos().Offset()), end: end})
		case *syntax.SglQuoted:
			start := int(p.Pos().Offset()) + 1
			if p.Dollar {
				start++
			}
			found = append(found, span{start: start, end: end - 1})
		case *syntax.DblQuoted:
			found = append(found, literalsIn(p.Parts)...)
		case *syntax.CmdSubst, *syntax.ProcSubst:
			found = append(found, inputsIn(p)...)
		case *syntax.ParamExp:
			if word := substituteOf(p); word != nil {
				found = append(found, literalsIn(word.Parts)...)
			}
		}
	}
	return found
}

// substituteOf returns the word that an expansion may yield in the place of its variable or of a part of it, or nil.
func substituteOf(p *syntax.ParamExp) *syntax.Word {
	operators := []syntax.ParExpOperator{syntax.DefaultUnset, syntax.DefaultUnsetOrNull, syntax.AlternateUnset, syntax.AlternateUnsetOrNull}
	switch {
	case p.Repl != nil:
		return p.Repl.With
	case p.Exp != nil && slices.Contains(operators, p.Exp.Op):
		return p.Exp.Word
	}
	return nil
}

func literalsInWords(words []*syntax.Word) (found []span) {
	for _, word := range words {
		found = append(found, literalsIn(word.Parts)...)
	}
	return found
}

// literalsAfter returns the literal text in one or more words that follows the first occurrence of a prefix, such as "NAME=".
func literalsAfter(prefix, script string, words ...*syntax.Word) (found []span) {
	start := int(words[0].Pos().Offset())
	before, _, hasValue := strings.Cut(script[start:words[len(words)-1].End().Offset()], prefix)
	valueStart := start + len(before) + len(prefix)
	for _, s := range literalsInWords(words) {
		if hasValue && s.end > valueStart {
			found = append(found, span{start: max(s.start, valueStart), end: s.end})
		}
	}
	return found
}

// inputsIn returns the literal text that enters a command: from here-documents, here-strings, echo and printf. It omits messages,
// which go to standard error, and scripts for a shell.
func inputsIn(command syntax.Node) (found []span) {
	scripts := map[*syntax.Redirect]bool{}
	syntax.Walk(command, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.Stmt:
			if slices.ContainsFunc(n.Redirs, isToStderr) {
				return false
			}
			if program, args := programOf(n); program == "echo" || program == "printf" {
				found = append(found, printedBy(n, args)...)
				return false
			}
			if script := scriptOf(n); script != nil {
				scripts[script] = true
			}
		case *syntax.Redirect:
			if !scripts[n] {
				found = append(found, documentIn(n)...)
			}
			return !isDocument(n)
		}
		return true
	})
	return found
}

// printedBy returns the literal text in the arguments of echo or printf, and in the other inputs of that simple command.
func printedBy(command *syntax.Stmt, args []*syntax.Word) []span {
	found := literalsInWords(args)
	for _, redirect := range command.Redirs {
		found = append(found, inputsIn(redirect)...)
	}
	if call, isSimple := command.Cmd.(*syntax.CallExpr); isSimple {
		for _, assignment := range call.Assigns {
			found = append(found, inputsIn(assignment)...)
		}
	}
	return found
}

func isToStderr(redirect *syntax.Redirect) bool {
	isOfStdout := redirect.N == nil || redirect.N.Value == "1"
	target := redirect.Word.Lit()
	return isOfStdout && ((redirect.Op == syntax.DplOut && target == "2") || target == "/dev/stderr")
}

// scriptOf returns the document that a shell runs, or nil. The shell must be started directly or with sudo, and have no other input:
// otherwise the document may be a password. Over ssh, the step of the other host has the script.
func scriptOf(command *syntax.Stmt) *syntax.Redirect {
	inputs := slices.DeleteFunc(slices.Clone(command.Redirs), isOutput)
	call, isSimple := command.Cmd.(*syntax.CallExpr)
	if isSimple && len(inputs) == 1 && isDocument(inputs[0]) && inputs[0].N == nil && runsInput(wordsOfCall(call)) {
		return inputs[0]
	}
	return nil
}

// isOutput reports whether a redirection leaves the inputs as they are. 0>&3 does not.
func isOutput(redirect *syntax.Redirect) bool {
	operators := []syntax.RedirOperator{syntax.RdrOut, syntax.AppOut, syntax.RdrClob, syntax.DplOut, syntax.RdrAll, syntax.AppAll}
	return slices.Contains(operators, redirect.Op) && (redirect.N == nil || strings.Trim(redirect.N.Value, "0") != "")
}

// runsInput reports whether a command is a shell that runs all of its input, directly or with sudo.
func runsInput(argv []string) bool {
	// With -S or --stdin, sudo reads a password first. It accepts abbreviations, so any long option counts. So does a
	// word that the shell changes, because it may become one of them.
	mayAskForPassword := func(word string) bool {
		isExpanded := strings.ContainsAny(word, `\{*?[`)
		return isExpanded || strings.HasPrefix(word, "--") || shellscan.HasShort([]string{word}, 'S')
	}
	return slices.ContainsFunc(shellscan.Of(argv), func(c shellscan.Call) bool {
		beforeShell := argv[:max(0, len(argv)-len(c.Args)-1)]
		isDirect := len(c.Wrappers) == 0 || slices.Equal(c.Wrappers, []string{"sudo"})
		return isDirect && c.Is(shellscan.OpensShell) && shellscan.IsShell(c.Program) && !slices.ContainsFunc(beforeShell, mayAskForPassword)
	})
}

func isDocument(redirect *syntax.Redirect) bool {
	return redirect.Op == syntax.WordHdoc || redirect.Hdoc != nil
}

// documentIn returns the literal text of a here-document or a here-string.
func documentIn(redirect *syntax.Redirect) (found []span) {
	switch {
	case redirect.Op == syntax.WordHdoc:
		return literalsIn(redirect.Word.Parts)
	case redirect.Hdoc != nil:
		end := redirect.Hdoc.End() // after the delimiter
		delimiterLine := int(end.Offset()-end.Col()) + 1
		for _, s := range literalsIn(redirect.Hdoc.Parts) {
			found = append(found, span{start: s.start, end: min(s.end, delimiterLine)})
		}
	}
	return found
}

// programOf returns the base name of the program that a simple command runs, and its arguments. The name is "" if it is quoted
// or computed, and for a compound command.
func programOf(command *syntax.Stmt) (program string, args []*syntax.Word) {
	call, ok := command.Cmd.(*syntax.CallExpr)
	if !ok {
		return "", nil
	}
	for i, word := range call.Args {
		_, name := path.Split(strings.TrimPrefix(word.Lit(), `\`))
		if !slices.Contains([]string{"builtin", "command", "env"}, name) && !strings.HasPrefix(name, "-") {
			return name, call.Args[i+1:]
		}
	}
	return "", nil
}

// wordsOfCall returns the words of a command, with a variable in the place of each word that is quoted or computed.
func wordsOfCall(call *syntax.CallExpr) (argv []string) {
	for _, word := range call.Args {
		argv = append(argv, cmp.Or(word.Lit(), "$_"))
	}
	return argv
}

// withoutSpans masks parts of a script. Each line keeps its number.
func withoutSpans(script string, values []span) string {
	slices.SortFunc(values, func(a, b span) int { return a.start - b.start })
	var masked strings.Builder
	done := 0
	for _, v := range values {
		if v.start < done || v.start >= v.end {
			continue
		}
		masked.WriteString(script[done:v.start] + mask + strings.Repeat("\n", strings.Count(script[v.start:v.end], "\n")))
		done = v.end
	}
	return masked.String() + script[done:]
}
