package workstation

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// scriptFiles returns the files by which a machine traces the scripts that a runbook calls.
func scriptFiles(rb *runbook.Runbook) map[string]string {
	files := map[string]string{}
	var table strings.Builder // for notfound.bash and trace.bash
	for i, script := range rb.Scripts {
		at := words.SingleQuote(script.Path)
		fmt.Fprintf(&table, "__firedrill_paths+=(%s) __firedrill_names+=(%s)\n", at, words.SingleQuote(script.Name))
		if script.Recovers {
			fmt.Fprintf(&table, "[[ ! $0 -ef %s ]] || __firedrill_recovers=1\n", at)
		}
		if text := tracedCopy(rb, script); text != "" {
			files[tracedCopyFile(i)] = fmt.Sprintf(copyPrelude, at, tracedCopyFile(i)) + text + "\nexit\n"
		}
	}
	files[ownDir+"/scripts.bash"] = table.String()
	scripts := append([]runbook.CalledScript{{Name: rb.Name, Source: rb.Source}}, rb.Scripts...)
	files[ownDir+"/untraced.bash"] = untracedLines(scripts, rb.LibraryLines())
	return files
}

// copyPrelude starts the traced copy of an sh script. Its format arguments are the paths of the original and the copy. It falls
// back to the original if the script is sourced, has been edited, is already traced by bash, or is a background job (its input
// is /dev/null).
const copyPrelude = `[ "$0" -ef %[1]s ] && [ ! %[1]s -nt %[2]s ] && [ -z "${__firedrill_command+bash}" ] && [ ! /dev/stdin -ef /dev/null ] || return 0; ` +
	`if [ ! -w /dev/fd/251 ]; then [ -z "${FIREDRILL_BASTION-}" ] && [ "${FIREDRILL_TRACER-}" != none ] || return 0; ` +
	`exec /.firedrill/firedrill record script /bin/sh ${-:+"-$-"} "$0" "$@"; fi; __firedrill_level=$((${SHLVL:-0} * 100 + 150)); `

func tracedCopyFile(index int) string { return fmt.Sprint(tracedFile, ".", index) }

// tracedCopy returns the result of tracedPOSIX for a called script, or "" if the script needs none.
func tracedCopy(rb *runbook.Runbook, script runbook.CalledScript) string {
	isPOSIX := slices.Contains([]string{"sh", "dash"}, shellscan.Interpreter(script.Source))
	if !isPOSIX || !script.Recovers || script.Path == rb.Installed || mayBeVerified(rb, script) {
		return ""
	}
	return tracedPOSIX(script.Name, []byte(script.Source))
}

// verifiesFiles matches the commands that would notice the prefix of divertScript.
var verifiesFiles = lazyregexp.New(`\b((sha\d*|md5|b2|ck)sum|cmp|diff|gpgv?)\b`)

// mayBeVerified reports whether the runbook, or another script that it calls, may check the content of a script.
func mayBeVerified(rb *runbook.Runbook, script runbook.CalledScript) bool {
	verifies := func(other runbook.CalledScript) bool {
		return other.Path != script.Path && verifiesFiles.MatchString(shellscan.WithoutComments(other.Source))
	}
	return verifiesFiles.MatchString(shellscan.WithoutComments(rb.Source)) || slices.ContainsFunc(rb.Scripts, verifies)
}

// divertScript takes the paths of a script and of its traced copy, and the script's text on its input. sh has no BASH_ENV, so
// the script's second line gets a prefix that sources the copy. A script that is missing or different on this machine, or
// cannot be written, stays untraced. Its copy is removed, because an earlier recovery may have left the prefix in it.
const divertScript = `prefix='[ -z "${FIREDRILL_BY-}" ] || [ ! -e '$1' ] || . '$1'; '
strip="2s,^\[ -z [^;]* || \. $1; ,,"
[ "$(sed "$strip" "$0" | cksum)" = "$(cksum)" ] && sed -i -e "$strip" -e "2s,^,$prefix," "$0" && touch -r "$0" "$1" || rm -f "$1"`

// divertScripts makes the called scripts for sh run their traced copies on a machine.
func (r *runner) divertScripts(ctx context.Context, h realhost.Host) error {
	for i, script := range r.runbook.Scripts {
		if r.workstation.Files[tracedCopyFile(i)] == "" {
			continue
		}
		argv := []string{"sh", "-c", divertScript, script.Path, tracedCopyFile(i)}
		if _, err := h.Exec(ctx, argv, harness.Streams{In: strings.NewReader(script.Source)}); err != nil {
			return fmt.Errorf("trace %s on %s: %w", script.Path, h.Name(), err)
		}
	}
	return nil
}
