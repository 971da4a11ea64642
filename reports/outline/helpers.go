package outline

import (
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// head returns the script's header, which states its purpose and source.
func (o *writer) head() string {
	sc := o.scenario
	var b strings.Builder
	b.WriteString("#!/bin/sh\n" + comment(sc.Name+": "+sc.Summary))
	if sc.Source != (harness.Source{}) {
		b.WriteString("#\n" + comment("based on "+sc.Source.String()))
	}
	b.WriteString("#\n" + comment("Written by firedrill from the scenario's own steps, for a cluster of "+strings.Join(o.born, ", ")+
		". Adapt it, then test it:") + "#\n#     firedrill run " + sc.Name + " --runbook ./FILE --allow-unsafe-runbook\n")
	b.WriteString(listed("Substitutes for the source document's dependencies:", sc.StandIns))
	b.WriteString(listed("Parts of the source document that this script omits:", sc.LeftOut))
	if o.needs["refuse"] {
		b.WriteString("#\n" + comment(fmt.Sprintf("Exit status %d: the procedure does not apply, and nothing was changed.", harness.DoesNotApply)))
	}
	b.WriteString("#\n# shellcheck disable=SC2016,SC2154 # quoted text is expanded on the hosts; firedrill sets the addresses\nset -eu\n")
	return b.String()
}

// listed is a comment that lists these texts, if there are any.
func listed(title string, texts []string) string {
	if len(texts) == 0 {
		return ""
	}
	var out strings.Builder
	out.WriteString("#\n# " + title + "\n")
	for _, text := range texts {
		out.WriteString(comment("- " + text))
	}
	return out.String()
}

// helpers returns the definitions of the shell functions that the steps use.
func (o *writer) helpers() string {
	var b strings.Builder
	if o.needs["until_ok"] {
		fmt.Fprintf(&b, "\npatience=${PATIENCE:-%d} # timeout of each wait, in seconds\n", o.timeout())
	}
	for _, h := range helpers {
		if o.needs[h.name] {
			b.WriteString("\n" + h.text)
		}
	}
	return b.String()
}

// helpers lists the available shell functions, in output order.
var helpers = []struct{ name, text string }{
	{"step", `step() { echo "== $*"; }
`},
	{"refuse", fmt.Sprintf(`# refuse: exits because the procedure does not apply. The previous command printed the reason.
refuse() { exit %d; }
`, harness.DoesNotApply)},
	{"until_ok", `# until_ok COMMAND…: retries the command until it succeeds, and prints its last output.
until_ok() {
    end=$(($(date +%s) + patience))
    until answer=$("$@" 2>&1); do
        if [ "$(date +%s)" -ge "$end" ]; then
            echo "timed out after $patience s waiting for: $*" >&2
            echo "last output: $answer" >&2
            exit 1
        fi
        sleep 1
    done
    printf '%s\n' "$answer"
}
`},
	{"all_done", `# all_done: waits for the commands that were started in parallel, and fails if any of them failed.
jobs=
all_done() {
    for job in $jobs; do
        wait "$job" || { echo "the command failed on a host" >&2; exit 1; }
    done
    jobs=
}
`},
	{"url", `# url PEER|CLIENT HOST: prints the peer or client URL of a host's etcd.
url() { eval "echo \"\$FIREDRILL_$1_URL_$(echo "$2" | tr - _)\""; }
`},
	{"order", `# order HOST…: creates new hosts, except for spares that already exist, and records their URLs.
order() {
    wanted=
    for new; do
        case " $FIREDRILL_SPARES " in
        *" $new "*) ;;
        *) wanted="$wanted $new" ;;
        esac
    done
    # shellcheck disable=SC2086 # names, one word each
    [ -z "$wanted" ] || firedrill host new $wanted
    for new; do
        peer=$(firedrill host status "$new" | awk '/^peer url/ { print $NF }')
        [ -n "$peer" ] || { echo "the peer URL of $new is unknown" >&2; exit 1; }
        eval "FIREDRILL_PEER_URL_$(echo "$new" | tr - _)=\$peer"
        eval "FIREDRILL_CLIENT_URL_$(echo "$new" | tr - _)=\${peer%:2380}:2379"
    done
}
`},
	{"learn", `# learn WHAT PATTERN: prints the pattern's group from the first matching line of standard input.
learn() {
    found=$(sed -nE "s/$2/\\1/p" | sed 1q)
    [ -n "$found" ] || { echo "no $1 found in the output" >&2; exit 1; }
    echo "$found"
}
`},
	{"change_manifest", `# change_manifest HOST FILE --FLAG=VALUE…: adds or replaces flags in an etcd manifest on a host.
change_manifest() {
    at=$1
    file=$2
    shift 2
    firedrill host exec "$at" -- cat "$file" >manifest.old
    awk -v flags="$*" '
        BEGIN { n = split(flags, flag, " ") }
        $1 == "-" && $2 ~ /^--/ {
            for (i = 1; i <= n; i++) if (index($2, substr(flag[i], 1, index(flag[i], "="))) == 1) next
        }
        { print }
        $1 == "-" && $2 == "etcd" {
            sub(/etcd$/, "")
            for (i = 1; i <= n; i++) print $0 flag[i]
        }' manifest.old >manifest.new
    firedrill host cp manifest.new "$at:$file"
}
`},
	{"backup", `# backup N: prints the name of the Nth newest backup. etcdutl refuses to restore a damaged backup:
# set BACKUP=NAME to choose another.
backup() { firedrill backups | awk -v n="$1" '$1 ~ /\.db$/ && ++seen == n { print $1 }'; }
BACKUP=${BACKUP:-$(backup 1)}
[ -n "$BACKUP" ] || { echo "no backup found in $FIREDRILL_BACKUPS" >&2; exit 1; }
`},
	{"backup_before", `# backup_before TIME N: prints the name of the Nth newest backup that finished before TIME.
backup_before() { firedrill backups | awk -v time="$1" -v n="$2" '$1 ~ /\.db$/ && $7 < time && ++seen == n { print $1 }'; }
`},
	{"saved", `# saved NAME: prints the status recorded when the backup was taken. The file's last 32 bytes are its hash.
saved() {
    firedrill backups | awk -v name="$1" '$1 == name {
        printf "%s: hash %s, revision %s, total keys %s, total size %.0f\n", $1, $5, $3, $4, $6 - 32
    }'
}
`},
}
