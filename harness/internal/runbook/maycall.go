package runbook

import (
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var (
	// computedName matches a name that ends with a literal extension, such as "$step".sh or step + ".sh". Its group is the extension.
	computedName = lazyregexp.New(`(?:(?:\$\w|%s|[*?})\]` + "`" + `])["'\w-]*|["'=])(\.\w+)`)
	// anyName matches the ways to get a name without any part of it: a list of files, the script's own name, $name.$extension,
	// or Ansible's variables.
	anyName = lazyregexp.New(`\b(run-parts|listdir|iterdir)\b|glob[(:'"]|\$\{(0|BASH_SOURCE\S*?)/|\s\./[\w.-]*\*[\s;)]|` +
		`\$\{?\w+\}?"?\."?\$\{?[A-Za-z]|` +
		`\b(import_\w+|include\w*|script|file): *["']?\S*\{\{[^}]*\}\}["']?\s`)
	// computedPart matches a word of a shell up to the end of its last expansion or wildcard.
	computedPart = lazyregexp.New(`(?s)^.*(\$[\w@]+|[*?})\]` + "`" + `])`)
	// commandPrefix matches the words that may precede a program: a wrapper, its options, a variable or a duration.
	commandPrefix = lazyregexp.New(`^((sudo|env|exec|command|nohup|nice|setsid|timeout|eval|source|\.)$|-|\w+=|\d)`)
	shellName     = lazyregexp.New(`(^|[/"' ])(ba|da|k|z)?sh( -.*|["'])?$`)
	inputOption   = lazyregexp.New(`^-[a-z]*s`)
)

// calledBy returns those runbooks whose names the code has, or may compute. In doubt, a runbook counts as called.
func (r *Runbook) calledBy(code string, runbooks []string) (called []string) {
	if len(runbooks) == 0 || analyzed(r, code, "any name", func() bool { return anyName.MatchString(code) }) {
		return runbooks
	}

	endings := analyzed(r, code, "endings", func() []string { return computedEndings(code) })
	literal := unquoted.Replace(code)
	for _, name := range runbooks {
		isModule := !slices.Contains([]string{".sh", ".bash", ".md", ".yml", ".yaml"}, path.Ext(name)) // it is loaded without its file's name
		hasEnding := slices.ContainsFunc(endings, func(ending string) bool { return strings.HasSuffix(name, ending) })
		if isModule || hasEnding || strings.Contains(literal, path.Base(name)) {
			called = append(called, name)
		}
	}
	return called
}

var unquoted = strings.NewReplacer(`\`, "", `"`, "", `'`, "")

// computedEndings returns the literal ends of the names that the code computes.
func computedEndings(code string) (endings []string) {
	for _, match := range computedName.FindAllStringSubmatch(code, -1) {
		endings = append(endings, match[1])
	}
	for _, program := range startedPrograms(code) {
		if computedPart.MatchString(program) {
			endings = append(endings, unquoted.Replace(computedPart.ReplaceAllString(program, "")))
		}
	}
	return endings
}

// startedPrograms returns the words that name what a shell runs, as they were typed. A text that is not a script is read by lines.
func startedPrograms(code string) (programs []string) {
	if file, err := shellscan.Parse("", code); err == nil && !strings.Contains(code, "```") {
		return programsOfScript(code, file)
	}
	for line := range strings.Lines(code) {
		line = strings.TrimLeft(strings.TrimPrefix(strings.TrimSpace(line), "$ "), "#*` ")
		if file, err := shellscan.Parse("", line); err == nil {
			programs = append(programs, programsOfScript(line, file)...)
		}
	}
	return programs
}

func programsOfScript(code string, file *syntax.File) (programs []string) {
	typed := func(w *syntax.Word) string { return code[w.Pos().Offset():min(int(w.End().Offset()), len(code))] }
	wordsOf := func(s *syntax.Stmt) (words []string) {
		if call, isCall := s.Cmd.(*syntax.CallExpr); isCall {
			for _, w := range call.Args {
				words = append(words, typed(w))
			}
		}
		return words
	}
	runsInput := func(s *syntax.Stmt) bool {
		words := wordsOf(s)
		return slices.ContainsFunc(words, shellName.MatchString) && !slices.Contains(words, "-c")
	}

	for node := range syntax.Preorder(file) {
		switch n := node.(type) {
		case *syntax.BinaryCmd:
			if n.Op == syntax.Pipe && runsInput(n.Y) {
				programs = append(programs, "*")
			}
		case *syntax.Stmt:
			if words := wordsOf(n); mayListProject(words) { // its output can reach a shell in too many ways
				programs = append(programs, "$("+strings.Join(words, " ")+")")
			}
			programs = append(programs, programsOfCommand(wordsOf(n))...)
			for _, redirect := range n.Redirs {
				if redirect.Op == syntax.RdrIn && runsInput(n) {
					programs = append(programs, typed(redirect.Word))
				}
			}
		}
	}
	return programs
}

// mayListProject reports whether a command lists files, unless all of its paths lead out of the runbook's project.
func mayListProject(words []string) bool {
	at := slices.IndexFunc(words, func(word string) bool { return path.Base(word) == "ls" || path.Base(word) == "find" })
	if at < 0 || (at > 0 && !commandPrefix.MatchString(words[0])) {
		return false
	}

	var paths []string
	for _, word := range words[at+1:] {
		if !strings.HasPrefix(word, "-") {
			paths = append(paths, word)
		} else if path.Base(words[at]) == "find" {
			break // its expression follows
		}
	}
	mayBeInProject := func(name string) bool {
		return !path.IsAbs(name) || name == "/" || strings.HasPrefix(name, path.Dir(Dir))
	}
	return len(paths) == 0 || slices.ContainsFunc(paths, mayBeInProject)
}

// programsOfCommand returns the program of a command, and the scripts that it passes to a shell, to find or to Ansible.
func programsOfCommand(words []string) (programs []string) {
	expectsProgram := true
	for i, word := range words {
		switch {
		case shellName.MatchString(word):
			expectsProgram = i+1 < len(words) && !inputOption.MatchString(words[i+1])
		case word == "-exec", word == "xargs", word == "ansible-playbook":
			expectsProgram = true
		case word == "-v" && words[0] == "command":
			return nil
		case expectsProgram && !commandPrefix.MatchString(word):
			programs = append(programs, word)
			expectsProgram = i > 0 && (words[i-1] == "-u" || words[i-1] == "-o") // the word may be the value of that option
		}
	}
	return programs
}
