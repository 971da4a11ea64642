package outline

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// command returns the quoted shell words that perform an action on the host at, or on the operator's machine if at is "".
// Actions that are already firedrill commands need no special case.
func (o *writer) command(do harness.Action, at string) ([]string, error) {
	text, err := o.desk.Render(do.String(), at)
	if err != nil {
		return nil, err
	}
	switch a := do.(type) {
	case harness.Script:
		if at == "" {
			return nil, fmt.Errorf("a script needs a host to run on")
		}
		return o.script(text, at), nil
	case harness.FetchBackup:
		o.needs["backup"] = true
		from := open + "$BACKUP" + shut
		if a.Back > 0 {
			from = open + fmt.Sprintf("$(backup %d)", a.Back+1) + shut
		}
		return splitWords("firedrill", "host", "cp", open+"$FIREDRILL_BACKUPS"+shut+"/"+from, at+":"+a.To), nil
	case harness.FetchBackupBefore:
		o.needs["backup_before"] = true
		before, err := o.desk.Render(a.Time, at)
		from := open + fmt.Sprintf("$(backup_before %s %d)", word(before), a.Back+1) + shut
		return splitWords("firedrill", "host", "cp", open+"$FIREDRILL_BACKUPS"+shut+"/"+from, at+":"+a.To), err
	case harness.FetchBundle:
		return splitWords("firedrill", "host", "cp", open+"$FIREDRILL_BACKUPS"+shut+"/"+o.scenario.Backups.Bundle, at+":"+a.To), nil
	case harness.NewHosts:
		if slices.ContainsFunc(a.Names, func(name string) bool { return !slices.Contains(o.born, name) }) {
			o.needs["order"] = true
			return append([]string{"order"}, splitWords(a.Names...)...), nil
		}
	case harness.ByTeam:
		return nil, errors.New("a game day has no steps to write as a script")
	}
	if !strings.HasPrefix(text, "firedrill ") {
		return nil, fmt.Errorf("cannot write an action of type %T as a shell command", do)
	}
	return splitWords(strings.Fields(text)...), nil
}

// manifestScript matches a script that writes a static pod manifest from a here-document, and optionally moves it into place.
var manifestScript = lazyregexp.New(`(?s)^cat > (\S+) <<'EOF'\n(.*)EOF(\nmv (\S+) (\S+))?$`)

// script returns the command that runs a script on a host. A script that writes a manifest becomes a firedrill command, because
// only firedrill knows the other flags. A single command runs directly, and anything else runs in a shell.
func (o *writer) script(text, at string) []string {
	if m := manifestScript.FindStringSubmatch(text); m != nil && (m[3] == "" || (m[4] == m[1] && m[5] == harness.ManifestPath)) {
		command := []string{"firedrill", "host", "start", at}
		if m[3] == "" {
			o.needs["change_manifest"] = true
			command = []string{"change_manifest", at, m[1]}
		}
		for line := range strings.SplitSeq(m[2], "\n") {
			if flag, ok := strings.CutPrefix(line, "    - --"); ok {
				command = append(command, "--"+flag)
			}
		}
		return splitWords(command...)
	}
	exec := splitWords("firedrill", "host", "exec", at, "--")
	if argv := oneCommand(text); argv != nil {
		return append(exec, splitWords(argv...)...)
	}
	return append(exec, "sh -c "+script(text))
}

// oneCommand returns the arguments of a script that is a single command and needs no shell, or else nil.
func oneCommand(text string) []string {
	// Hide expansions behind placeholders, so that the parser treats them as literals.
	var expansions []string
	covered := expansion.ReplaceAllStringFunc(text, func(found string) string {
		expansions = append(expansions, found)
		return fmt.Sprintf("%s%d%s", open, len(expansions)-1, shut)
	})
	file, err := syntax.NewParser(syntax.Variant(syntax.LangPOSIX)).Parse(strings.NewReader(covered), "")
	if err != nil || len(file.Stmts) != 1 {
		return nil
	}
	stmt := file.Stmts[0]
	call, ok := stmt.Cmd.(*syntax.CallExpr)
	if !ok || len(call.Assigns) > 0 || len(stmt.Redirs) > 0 || stmt.Negated || stmt.Background {
		return nil
	}
	var argv []string
	for _, word := range call.Args {
		literal := word.Lit() // "" unless the word is a plain literal
		if literal == "" || strings.ContainsAny(literal, `\*?[~`) {
			return nil
		}
		argv = append(argv, expansion.ReplaceAllStringFunc(literal, func(found string) string {
			var n int
			if _, err := fmt.Sscanf(inner(found), "%d", &n); err != nil || n >= len(expansions) {
				return found
			}
			return expansions[n]
		}))
	}
	return argv
}
