package password

import (
	"strings"
	"testing"
)

func TestWithoutValues(t *testing.T) {
	for script, want := range map[string]string{
		`A=one B='two' C="three" D=$'four' E=`:         `A=*** B='***' C="***" D=$'***' E=`,
		`export A=one "B=two" C; declare -rx D=two`:    `export A=*** "B=***" C; declare -rx D=***`,
		`readonly A=(one "two") B+=three`:              `readonly A=(*** "***") B+=***`,
		`declare -A M=([key]=one)`:                     `declare -A M=([key]=***)`,
		`A="one-$B-$(cat /etc/id)"`:                    `A="***$B***$(cat /etc/id)"`,
		`A=${A:-one} B=${B:?set B}; : "${C:=two}"`:     `A=${A:-***} B=${B:?set B}; : "${C:=***}"`,
		`[ -n "$A" ] || A=one`:                         `[ -n "$A" ] || A=***`,
		"A='one\ntwo'\n# B=three\nls":                  "A='***\n'\n# B=***\nls",
		"A='one\r\ntwo'\r\nB=three\r\n":                "A='***\n'\r\nB=***\n",
		"export A='a key that\nwas cut":                "export A=***",
		`ETCDCTL_API=3 etcdctl get a=b`:                `ETCDCTL_API=3 etcdctl get a=b`,
		"A=$(cat <<'EOF'\none\ntwo\nEOF\n)\nls":        "A=$(cat <<'EOF'\n***\n\nEOF\n)\nls",
		"read -r -d '' A <<EOF\none $B\nEOF\nls":       "read -r -d '' A <<EOF\n***$B***\nEOF\nls",
		"read A <<-EOF\n\tone\n\tEOF\nls":              "read A <<-EOF\n***\n\tEOF\nls",
		"read A <<EOF\r\none\r\ntwo\r\nEOF\r\nls":      "read A <<EOF\r\n***\n\nEOF\r\nls",
		`read A <<<one`:                                `read A <<<***`,
		`A=one "$DIR/upload"`:                          `A=*** "$DIR/upload"`,
		"# C[prod]=one\nL[0]='was cut":                 "# C[prod]=***\nL[0]=***",
		`A=one word`:                                   `A=*** word`,
		`load() { export A=one; B=two; }`:              `load() { export A=***; B=***; }`,
		`A=$(echo one | base64 -d)`:                    `A=$(echo *** | base64 -d)`,
		"A=`/bin/echo -n 'one'`":                       "A=`/bin/echo *** '***'`",
		`A="$(builtin printf "one$B")"`:                `A="$(builtin printf "***$B")"`,
		`: "${A:=$(cat key || echo one)}"`:             `: "${A:=$(cat key || echo ***)}"`,
		`A=$(cat key || echo no key >&2)`:              `A=$(cat key || echo no key >&2)`,
		`read A < <(echo one); echo done`:              `read A < <(echo ***); echo done`,
		"while read -r A; do ls; done <<EOF\none\nEOF": "while read -r A; do ls; done <<EOF\n***\nEOF",
		`A=<(echo one) B=${B:+two} C=${C/a/three}`:     `A=<(echo ***) B=${B:+***} C=${C/a/***}`,
		`"$CTL" txn <<<one`:                            `"$CTL" txn <<<one`,
		`A=$(/bin/sh -s "$(echo one)" <<<ls)`:          `A=$(/bin/sh -s "$(echo ***)" <<<ls)`,
		`A=$(sh -c 'cat' <<<one; sudo -Si <<<two)`:     `A=$(sh -c 'cat' <<<***; sudo -Si <<<***)`,
		`eval "[ -n \"\$A\" ] || A=one; echo ok"`:      `eval "[ -n \"\$A\" ] || A=***"`,
		"declare -A M=([10.0.0.1]=one)\nls":            "declare -A M=([10.0.0.1]=***)\nls",
		"A=one\n# caf\xe9\nls":                         "A=***\n# caf\xe9\nls",
		`ETCDCTL_API=2 etcdctl "$@"`:                   `ETCDCTL_API=2 etcdctl "$@"`,
		"M[${B}.a]=one M[$B:1]=two\nls":                "M[${B}.a]=*** M[$B:1]=***\nls",
		`A=$(sudo -S sh <<<one; sh b -s <<<two)`:       `A=$(sudo -S sh <<<***; sh b -s <<<***)`,
		`eval "ls --color=no; A=one"`:                  `eval "ls --color=no; A=***"`,
		`A=$(sudo bash -euo pipefail -s <<<ls)`:        `A=$(sudo bash -euo pipefail -s <<<ls)`,
		`A=$(grep sh <<<one; ssh "$B" "$C" <<<two)`:    `A=$(grep sh <<<***; ssh "$B" "$C" <<<***)`,
		`A="https://[$B]:2379"`:                        `A="***$B***"`,
		`eval "export ${A}_B=one C=two"`:               `eval "export ${A}_B=***"`,
		`eval "ssh m1 'A=/srv; ls'"`:                   `eval "ssh m1 'A=/srv; ls'"`,
		`etcd) A=$(jq .b) ;;`:                          `etcd) A=$(jq .b) ;;`,
		`ssh m1 "cd / && A=3 etcdctl was cut`:          `ssh m1 "cd / && A=3 etcdctl was cut`,
		`A=$(ssh m1 bash "$B" <<<one)`:                 `A=$(ssh m1 bash "$B" <<<***)`,
		`A=$(sudo -kS sh <<<one)`:                      `A=$(sudo -kS sh <<<***)`,
		`M[/a/b]=one M[::1]="[$B]${M[@]}"`:             `M[/a/b]=*** M[::1]="***$B***${M[@]}"`,
		`A=$(ssh m1 'sudo -S bash' <<<one)`:            `A=$(ssh m1 'sudo -S bash' <<<***)`,
		`A=$(sh -c 'read B; sh' <<<one)`:               `A=$(sh -c 'read B; sh' <<<***)`,
		`A=$($SUDO bash <<<one)`:                       `A=$($SUDO bash <<<***)`,
		`A=one ssh m1 "$B"`:                            `A=*** ssh m1 "$B"`,
		`A=$(docker exec -i b sh <<<one)`:              `A=$(docker exec -i b sh <<<***)`,
		`A=$(su -c sh <<<one; xargs sh <<<two)`:        `A=$(su -c sh <<<***; xargs sh <<<***)`,
		`A=$(sh <b 3<<<one)`:                           `A=$(sh <b 3<<<***)`,
		`A=$(sh 3< <(echo one) <<<two)`:                `A=$(sh 3< <(echo ***) <<<***)`,
		`A=$(sh <<<ls > >(cat <(echo one)))`:           `A=$(sh <<<ls > >(cat <(echo ***)))`,
		`A=$(sudo --std sh <<<one)`:                    `A=$(sudo --std sh <<<***)`,
		`A=$(echo "$(cat)" <<<one)`:                    `A=$(echo "$(cat)" <<<***)`,
		`A=$(sh <<<one <>b; sh <<<two 0>&3)`:           `A=$(sh <<<*** <>b; sh <<<*** 0>&3)`,
		`A=$(sh -s -- --state <<<ls 2>&1)`:             `A=$(sh -s -- --state <<<ls 2>&1)`,
		`A=$(sudo --s\tdin sh <<<one)`:                 `A=$(sudo --s\tdin sh <<<***)`,
		`printf -v A "$(cat)" <<<one`:                  `printf -v A "$(cat)" <<<***`,
		`A=$(B=$(echo one) echo)`:                      `A=$(B=$(echo ***) echo)`,
		`A=$(sh <<<ls >|b; sh <<<one 00>&3)`:           `A=$(sh <<<ls >|b; sh <<<*** 00>&3)`,
		`A=$(sudo --s\t sh <<<one)`:                    `A=$(sudo --s\t sh <<<***)`,
		`A=$(sudo --st{d,d}in sh <<<one)`:              `A=$(sudo --st{d,d}in sh <<<***)`,
		`A=$(sudo -u b sh -s -- -S <<<ls)`:             `A=$(sudo -u b sh -s -- -S <<<ls)`,
		`mapfile A <<<one`:                             `mapfile A <<<***`,
		`printf -v A one; printf -v; printf two`:       `printf -v A ***; printf -v; printf two`,
		`A=$(command -p echo one)$(\echo two)`:         `A=$(command -p echo ***)$(\echo ***)`,
		`A=$({ echo no key; } >/dev/stderr)`:           `A=$({ echo no key; } >/dev/stderr)`,
		`: "${A:=$(echo 'was cut`:                      `: "${A:=***`,
		"read A <<EOF\nwas cut":                        "read A <<***",
		`f() { local A=one B=$1; }`:                    `f() { local A=*** B=$1; }`,
		`eval "export A=one"; eval ${B}_C="'two'"`:     `eval "export A=***"; eval ${B}_C="***"`,
		`eval "A=3 etcdctl get a"; eval "$B --c=d"`:    `eval "A=3 etcdctl get a"; eval "$B --c=d"`,
		`eval "$(echo A=one)"; . <(echo B=two)`:        `eval "$(echo ***)"; . <(echo ***)`,
	} {
		if got := WithoutValues(script); got != want || WithoutValues(got) != got {
			t.Errorf("%q: got %q, want %q", script, got, want)
		}
	}
}

func TestAFileThatDoesNotParseEndsAtItsFirstValue(t *testing.T) {
	for _, start := range []string{`[ -n "$A" ]||A=`, "function f {\tA=", "if true; then export A=", "ls\n  A=", "prod) A=", "elif ! A="} {
		if got, want := FileWithoutValues(start+"one\nM[only bash]=two\n"), start+mask; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// This test does not end if the time doubles with each level.
func TestWithoutValuesInDeeplyNestedSubstitutions(t *testing.T) {
	nested := func(value string) string {
		return "A=" + strings.Repeat("$(echo ", 100) + value + strings.Repeat(")", 100)
	}
	if got, want := WithoutValues(nested("one")), nested(mask); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
