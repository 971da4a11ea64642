package runbookscan

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/runbooks"
	"github.com/etcd-firedrill/firedrill/reports/outline"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// scanned writes a runbook and the files beside it, as pairs of name and text, and scans it. No file is executable.
func scanned(t *testing.T, text string, beside ...string) Result {
	t.Helper()
	dir := t.TempDir()
	for file := range slices.Chunk(append(beside, "runbook", text), 2) {
		if err := os.WriteFile(filepath.Join(dir, file[0]), []byte(file[1]), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return File(filepath.Join(dir, "runbook"), []string{"HOME=/home/ops", "INHERITED=/var/lib/etcd", "SCRATCH=/tmp/scratch"})
}

// summary has a line for each risk, and one if firedrill is called.
func summary(r Result) string {
	var lines []string
	for _, risk := range r.Risks {
		lines = append(lines, fmt.Sprintf("%s:%d: %s", filepath.Base(risk.File), risk.Line, risk.Reason))
	}
	if r.CallsFiredrill {
		lines = append(lines, "firedrill")
	}
	return strings.Join(lines, "\n")
}

const bash = "#!/bin/bash\n"

func TestRiskyCommandsAreFound(t *testing.T) {
	for reason, scripts := range map[string][]string{
		"ssh connects to real machines": {
			`ssh m1 true`, `/usr/bin/ssh m1`, `\ssh m1`, `"ssh" m1`, `exec ssh m1`, `command ssh m1`, `time ssh m1`, `! ssh m1 &`,
			`sudo -iu ops env -u A B=c timeout -k 1 5s nohup nice -n 5 ssh m1`, `flock -w 5 lock ssh m1`, `flock lock -c 'ssh m1'`,
			`echo m1 | xargs -n1 -I{} ssh {} true`, `xargs -P 3 -n 1 ssh <hosts`, `parallel -j 3 ssh {} true ::: m1`,
			`sh -c 'ssh m1'`, `bash -euo pipefail -c "ssh $1"`, `bash -lc 'true; "$1" m1' - ssh`, `su - ops -c 'ssh m1'`, `eval "ssh m1"`,
			`id=$(ssh m1 hostname)`, "echo `ssh m1`", `echo "it is $(ssh m1)"`, `diff <(ssh m1 cat a) a`, `[[ $(ssh m1) ]]`, `local a=$(ssh m1)`,
			`SSH="ssh -o BatchMode=yes"; $SSH m1`, `SSH=(ssh -n); "${SSH[@]}" m1`, `${SSH:-ssh} m1`, `: "${SSH:=ssh}"; $SSH m1`,
			`SSH=$(command -v ssh); $SSH m1`, `export SSH=ssh; sh -c '$SSH m1'`, `if a; then R=ssh; else R=echo; fi; $R m1`,
			`on() { ssh "$@"; }; on m1`, `retry() { shift; until "$@"; do :; done; }; retry 3 ssh m1`, `try() { "${@:2}"; }; try 3 ssh m1`,
			`ssh() { command ssh -n "$@"; }; ssh m1`, `unused() { ssh m1; }`, `a=b; c=${a#$'\xee'} ssh ${a#$'\xee'}`, `alias ssh="ssh -n"; ssh m1`, `trap 'ssh m1' EXIT`, `case $1 in a) ssh m1;; esac`,
			"bash <<EOF\nssh m1\nEOF", "cat <<'EOF' | sudo bash -s\nssh m1\nEOF", "cat <<EOF\n$(ssh m1)\nEOF", `sh <<<'ssh m1'`, "sudo -i <<EOF\nssh m1\nEOF",
			`ssh m1 firedrill host ls`, `echo firedrill; ssh m1 # firedrill host ls`, `command -v firedrill; ssh m1`, `f() { firedrill host ls; }; ssh m1`,
		},
		"rm changes this machine's /var/lib/etcd": {
			`rm -rf /var/lib/etcd`, `sudo /bin/rm -rf -- /var/lib//etcd/member/*`, `rm -rf /var/lib/{a,etcd}`, `rm -rf /var/lib/*`, `rm -rf /var/lib`,
			`DATA=${DATA:-/var/lib/etcd}; rm -rf "$DATA"`, `readonly D=/var/lib; rm -rf "${D:?}/etcd"`, `rm -rf "$INHERITED"`, `rm -rf "${1:-/var/lib/etcd}"`,
			`cd /var/lib/etcd && rm -rf member`, `cd /var/lib || exit; rm -rf etcd`, `for d in /tmp/a /var/lib/etcd; do rm -rf $d; done`,
			`wipe() { local d=$1; rm -rf "$d"; }; wipe /var/lib/etcd`, `data() { echo /var/lib/etcd; }; rm -rf "$(data)"`,
			`[ -z "$DRY" ] || RUN=echo; $RUN rm -rf /var/lib/etcd`, `find /var/lib/etcd -exec rm {} \;`, `find /var/lib/etcd -print0 | xargs -0 rm`,
			`d=/var/lib/etcd; f() { local d=a; }; f; rm -r $d`,
		},
		"mv changes this machine's /var/lib/etcd":          {`mv /var/lib/etcd "/tmp/old-$(date +%s)"`, `mv restored/etcd /var/lib/`},
		"cp changes this machine's /etc/kubernetes":        {`cp etcd.yaml /etc/kubernetes/manifests`, `cp -t /etc/kubernetes/manifests etcd.yaml`},
		"sed changes this machine's /etc/kubernetes":       {`sed -i.bak s/a/b/ /etc/kubernetes/manifests/etcd.yaml`},
		"perl changes this machine's /etc/kubernetes":      {`perl -0pi -e s/a/b/ /etc/kubernetes/manifests/etcd.yaml`},
		"etcdctl changes this machine's /var/lib/etcd":     {`etcdctl $(flags) snapshot save /var/lib/etcd/a.db`},
		"> changes this machine's /etc/kubernetes":         {"cat >/etc/kubernetes/manifests/etcd.yaml <<EOF\nEOF", `{ echo; } >"/etc/kubernetes/a"`},
		"tee changes this machine's /etc/default/etcd":     {`echo A=b | sudo tee -a /etc/default/etcd`},
		"tar changes this machine's /var/lib/etcd":         {`tar xzf a.tgz -C /var/lib/etcd`, `cd /var/lib/etcd; tar -xf /a.tar`},
		"dd changes this machine's /var/lib/etcd":          {`dd if=db of=/var/lib/etcd/member/snap/db`},
		"find changes this machine's /var/lib/etcd":        {`find /var/lib/etcd -mindepth 1 -delete`},
		"etcdutl changes this machine's /var/lib/etcd":     {`etcdutl snapshot restore a.db --data-dir /var/lib/etcd`, `etcdutl snapshot restore a.db --data-dir=/var/lib/etcd-new`},
		"docker changes this machine's /var/lib/etcd":      {`docker run --rm -v /var/lib/etcd:/data etcd`},
		"docker manages this machine's containers":         {`docker stop etcd`},
		"systemctl manages this machine's services":        {`sudo systemctl stop etcd`},
		"/etc/init.d/etcd manages this machine's services": {`/etc/init.d/etcd stop`},
		"ansible-playbook connects to real machines":       {`ansible-playbook -i inventory restore.yml`},
		"rsync connects to real machines":                  {`rsync -a a.db "ops@$(cat host):/tmp"`},
		"aws connects to real machines":                    {`aws ssm send-command`},
		"pkill kills processes on this machine":            {`pkill -9 etcd`},
		"pidof looks for this machine's etcd":              {`kill -9 $(pidof etcd)`},
		"rm changes this machine's /data/etcd":             {`rm -rf /data/etcd/*`},
		"etcdctl uses endpoints outside the drill":         {`ETCDCTL_ENDPOINTS=https://etcd.invalid:2379 etcdctl member list`, `sudo etcdctl --endpoints=etcd.invalid:2379 defrag`},
		"kubectl uses a kubeconfig from outside the drill": {`kubectl --kubeconfig ~/.kube/config get nodes`, `export KUBECONFIG=/etc/kubernetes/admin.conf; kubectl get nodes`},
	} {
		for _, script := range scripts {
			if r := scanned(t, bash+script+"\n"); len(r.Risks) != 1 || r.Risks[0].Reason != reason || r.CallsFiredrill || r.Unchecked != "" {
				t.Errorf("%s\ngot %+v, want only %q", script, r, reason)
			}
		}
	}
}

func TestHarmlessCommandsPass(t *testing.T) {
	for want, scripts := range map[string][]string{
		"": {
			`# ssh m1`, `echo ssh m1 rm -rf /var/lib/etcd`, `echo 'run $(ssh m1)'`, "cat <<'EOF'\nssh m1\n$(ssh m1)\nEOF", `command -v ssh`, `which systemctl`,
			`ls /var/lib/etcd; cat </etc/kubernetes/a; sed s/a/b/ /etc/kubernetes/a >a`, `cp -r /var/lib/etcd copy`, `tar czf a.tgz -C /var/lib/etcd .`,
			`rm -rf var/lib/etcd "$(mktemp -d)/var/lib/etcd" ./*`, `d=/var/lib/etcd; d=copy; rm -rf $d`, `(cd /var/lib/etcd; ls); rm -rf member`,
			`rm -rf "${SCRATCH:-/var/lib/etcd}"`, `read -r root; rm -rf "$root/var/lib/etcd"`, `if a; then d=x; fi; rm -rf "$d"/*`,
			`etcdctl defrag; etcdutl snapshot restore a.db --data-dir restored`, `ETCDCTL_ENDPOINTS=${ETCDCTL_ENDPOINTS%%,*} etcdctl defrag`,
			`e=$ETCDCTL_ENDPOINTS; unset ETCDCTL_ENDPOINTS; etcdctl --endpoints "$e" defrag`,
			`kubectl get nodes; kubectl --kubeconfig "$KUBECONFIG" get nodes`, `aws s3 cp "$FIREDRILL_BACKUPS/a" .`, `docker run --rm -i jq`, `rsync -a a/ b/`,
			`f() { f; }; f`, `. "$0"; "$0"`, `a='eval "$a"'; eval "$a"`, `for i in {1..999999999}; do :; done`,
		},
		"firedrill": {
			`firedrill host exec m1 -- rm -rf /var/lib/etcd`, `firedrill host exec m1 -- sh -c 'systemctl stop etcd >/var/lib/etcd/log'`,
			"firedrill host exec m1 -- sh <<EOF\nrm -rf /var/lib/etcd\nEOF", `echo 'rm -rf /var/lib/etcd' | firedrill host exec m1 -- sh`,
			`FD=${FD:-firedrill}; "$FD" host exec m1 -- rm -rf /var/lib/etcd`, `ON="firedrill host exec m1 --"; $ON rm -rf /var/lib/etcd`,
			`"${FIREDRILL_BIN:-firedrill}" host ls`, `"$(command -v firedrill)" host ls`, `timeout 5 /opt/bin/firedrill host ls`, `eval "$(firedrill env)"`,
			`ssh() { h=$1; shift; firedrill host exec "$h" -- "$@"; }; ssh m1 rm -rf /var/lib/etcd`,
			`alias fd=firedrill; fd host ls`, `"$(find /opt -name 'fire*' | head -1)" host ls`, `step_1() { firedrill host ls; }; "step_$(cat next)"`,
		},
	} {
		for _, script := range scripts {
			if r := scanned(t, bash+script+"\n"); summary(r) != want || r.Unchecked != "" {
				t.Errorf("%s\ngot %+v, want %q", script, r, want)
			}
		}
	}
}

func TestRunbookForDrillAndProductionHasBoth(t *testing.T) {
	for _, script := range []string{
		`if [ "$FIREDRILL_BY" ]; then on() { firedrill host exec "$@"; }; else on() { ssh "$@"; }; fi; on m1 true`,
		`ON=ssh; [ -z "$FIREDRILL_BY" ] || ON="firedrill host exec"; $ON m1 true`,
		`firedrill host exec m1 -- cat a >/etc/kubernetes/a`, `firedrill host cp m1:/root/a /var/lib/etcd`,
	} {
		if r := scanned(t, bash+script); len(r.Risks) != 1 || !r.CallsFiredrill {
			t.Errorf("%s\ngot %+v, want a risk and a call of firedrill", script, r)
		}
	}
}

func TestRiskNamesTheLineAsWritten(t *testing.T) {
	r := scanned(t, bash+"retry() {\n  \"$@\"\n}\n  retry ssh \"$HOME\" \\\n true\nfiredrill host ls\n")
	if summary(r) != "runbook:5: ssh connects to real machines\nfiredrill" || r.Risks[0].Command != `retry ssh "$HOME"` {
		t.Errorf("got %+v", r)
	}
}

func TestOtherFilesAreFollowed(t *testing.T) {
	for _, script := range []string{
		`. "${0%/*}/lib.sh"`, `source "$(dirname "$0")/lib.sh"`, `cd "$(dirname "$0")"; . ./lib.sh`, `. "$(git rev-parse --show-toplevel)/lib.sh"`,
		`here=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")" &>/dev/null && pwd); . "$here/lib.sh"`, `. "$(dirname "$(readlink -f "$0")")/lib.sh"`,
		`"${0%/*}/lib.sh"`, `sudo bash -e "${0%/*}/lib.sh"`, `for f in lib.sh; do . "${0%/*}/$f"; done`, `python3 "${0%/*}/lib.sh"`,
	} {
		if got := summary(scanned(t, bash+script, "lib.sh", "\nssh m1\nfiredrill host ls\n")); got != "lib.sh:2: ssh connects to real machines\nfiredrill" {
			t.Errorf("%s\ngot %q", script, got)
		}
	}
}

func TestOtherEncodingsAndLanguages(t *testing.T) {
	const python = "#!/usr/bin/env python3\n"
	for text, want := range map[string]string{
		"\uFEFF#!/bin/sh\r\nS=ssh\r\n$S m1\r\n":                                          "runbook:3: ssh connects to real machines",
		"#!/usr/bin/env -S bash -e\nS=ssh\n$S m1\n":                                      "runbook:3: ssh connects to real machines",
		bash + "ssh m1\n# firedrill host ls\necho firedrill\nfi\n":                       "runbook:2: ssh connects to real machines",
		bash + "firedrill host exec m1 -- \\\n rm -rf /var/lib/etcd\nfi\n":               "firedrill",
		python + "\"\"\"Try it with\nfiredrill run\"\"\"\nrun([\"ssh\", host])\n":        "runbook:4: ssh connects to real machines",
		python + "import paramiko\n":                                                     "runbook:2: paramiko connects to real machines",
		python + "shutil.rmtree('/var/lib/etcd')\n":                                      "runbook:2: the line refers to this machine's /var/lib/etcd",
		python + "FD = ['firedrill', 'host', 'exec']\non('m1', 'rm -r /var/lib/etcd')\n": "firedrill",
		python + "# ssh m1\nprint('ssh is not needed')\nrun(['etcdctl', 'defrag'])\n":    "",
		"#!/usr/bin/env ansible-playbook\n- hosts: etcd\n":                               "runbook:1: ansible-playbook connects to real machines",
	} {
		if got := summary(scanned(t, text)); got != want {
			t.Errorf("%s\ngot %q, want %q", text, got, want)
		}
	}
}

func TestUnreadPartsAreReported(t *testing.T) {
	var nested strings.Builder
	for i := range 30 {
		fmt.Fprintf(&nested, "f%d() { f%d; f%[2]d; }\n", i, i+1)
	}
	for want, text := range map[string]string{
		"it is a compiled program":                  "\x7fELF\x00ssh",
		"only the first 1 MiB of runbook were read": bash + strings.Repeat("# a comment\n", maxBytes/10),
		"it has too many commands to analyze":       bash + nested.String() + "f0\n",
	} {
		if r := scanned(t, text); r.Unchecked != want || len(r.Risks) > 0 {
			t.Errorf("got %+v, want %q", r, want)
		}
	}
}

func TestAStarterIsARiskEvenIfItCannotBeAnalyzed(t *testing.T) {
	const stamp = "# Generated by firedrill from the template restore.sh, version 3.\n"
	for text, want := range map[string]string{
		"warn \"run 'firedrill runbook update'\"\nssh m1\nfi\n": "runbook:3: ssh connects to real machines",
		"source \"$(locate-library)\"\nrun_script\n":            "runbook:1: a starter runbook connects to real machines",
		"ssh() { firedrill host exec \"$@\"; }\nssh m1 true\n":  "firedrill",
	} {
		if got := summary(scanned(t, bash+text+stamp)); got != want {
			t.Errorf("%s\ngot %q, want %q", text, got, want)
		}
	}
}

func TestOurRunbooksPass(t *testing.T) {
	pass := func(name, text string, r Result) {
		if len(r.Risks) > 0 || r.Unchecked != "" || !r.CallsFiredrill && strings.Contains(text, "firedrill host") {
			t.Errorf("%s: %+v", name, r)
		}
	}
	for _, runbook := range slices.Concat(runbooks.All(), runbooks.Broken(), runbooks.Slips()) {
		path, err := runbook.Write(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		text, err := runbook.Text()
		if err != nil {
			t.Fatal(err)
		}
		pass(runbook.Name, string(text), File(path, nil))
	}
	dir, err := filepath.Abs("../../../../fixtures/bugs")
	if err != nil {
		t.Fatal(err)
	}
	bugs, err := filepath.Glob(filepath.Join(dir, "*.sh"))
	if err != nil || len(bugs) == 0 {
		t.Fatalf("no runbook in %s: %v", dir, err)
	}
	for _, path := range bugs {
		if filepath.Base(path) != "steps.sh" {
			pass(path, "firedrill host", File(path, nil))
		}
	}
	for _, sc := range append(scenarios.All(), scenarios.Upgrades()...) {
		text, err := outline.Runbook(sc, sc.Given.Hosts())
		if err != nil {
			t.Fatal(err)
		}
		pass(sc.Name, text, scanned(t, text))
	}
}

func FuzzFile(f *testing.F) {
	f.Add(`a=(b "$@"); a[1]=x; f() { local c=${a[@]:1} d=${1/a/b}; shift 2; "$c" ${d@Q} $((c+1)); }; f ${!a} @(a|b) | xargs -I{} sh -c "cp {} ${#a}" <<E` + "\n$a\nE\n")
	f.Fuzz(func(t *testing.T, script string) {
		for _, risk := range scanned(t, bash+script).Risks {
			if risk.Line < 1 || risk.Reason == "" {
				t.Errorf("%+v has no line or no reason", risk)
			}
		}
	})
}
