//go:build linux

package shell

import (
	"strings"
	"testing"
)

// sh as POSIX has it, of a text, a file and its standard input.
func TestSh(t *testing.T) {
	root := t.TempDir()
	runIn(t, root, "mkdir -p /srv/sub; cd /srv; echo 'echo $0 $# $1; (exit 6)' > file; echo 'sh /srv/itself' > itself; echo 'if' > bad")
	for _, tt := range []struct {
		script         string
		stdout, stderr string // stderr: a part of it
	}{
		{"sh -c 'echo hi; exit 3'; echo $?", "hi\n3\n", ""},
		{"sh -c 'echo $0 $# $1'; sh -c 'echo $0 $# $1' name 'x y' z", "sh 0\nname 2 x y\n", ""},
		{"cd /srv; sh file; echo $?; sh ./file a b; sh -- file -x", "file 0\n6\n./file 2 a\nfile 1 -x\n", ""},
		{"sh -eu -c 'echo $1; false; echo no' - x; echo $?", "x\n1\n", ""},
		{"sh -u -c 'echo $nothing; echo no'; echo $?", "1\n", "nothing: unbound variable"},
		{"sh -x -c 'echo a'; sh -ex +x -c 'echo b'", "a\nb\n", "+ echo a\n"},
		{"sh -o pipefail -c 'false | true'; echo $?; sh -c 'false | true'; echo $?", "1\n0\n", ""},
		{"export A=1; B=2; sh -c 'echo $A$B; A=3; cd /tmp; pwd'; echo $A; pwd", "1\n/tmp\n1\n/\n", ""},
		{"cd /srv/sub; sh -c pwd; sh ../file", "/srv/sub\n../file 0\n", ""},
		{"f() { echo f; }; sh -c f; echo $?", "127\n", "sh: f: not found"},
		{"sh -c 'trap \"echo bye\" EXIT; exit 2'; echo $?", "bye\n2\n", ""},
		{"sh -c 'pidof etcd'; echo $?; sh -c 'sh -c \"exit 5\"'; echo $?", "1\n5\n", ""},
		{"sh -c 'echo out; echo err >&2' 2>&1 | cat", "out\nerr\n", ""},
		{"cd /srv; printf '#!/bin/sh -eu\\necho $0 $#; false; echo no\\n' > own; chmod 755 own; ./own 'x y'; echo $?", "/srv/own 1\n1\n", ""},
		{"cd /srv; printf '#!/opt/none\\n' > other; chmod 755 other; ./other; echo $?", "126\n", "sh: ./other: no such file or directory"},
		{"echo x y | xargs sh -c 'echo $0 $1 $2' me; find /srv/bad -exec sh -c 'echo $0' {} \\;", "me x y\n/srv/bad\n", ""},

		{"sh -c 'if true; then'; echo $?; sh -c 'a=(1)' name; echo $?", "2\n2\n", "name:1:"},
		{"sh /srv/bad; echo $?", "2\n", "/srv/bad:1:"},
		{"sh /srv; echo $?", "126\n", "sh: read /srv: is a directory"},
		{"sh /none; echo $?", "127\n", "sh: open /none: no such file"},
		{"sh -q; echo $?", "2\n", "does not support the option -q"},
		{"sh -o vi; echo $?", "2\n", "-o without one of allexport"},
		{"sh -c; echo $?", "2\n", "sh: -c takes a script"},
		{"sh /srv/itself; echo $?", "2\n", "sh: scripts call each other 64 deep"},

		{"printf 'echo $1 $#\\necho two' | sh -s a b; sh </dev/null; echo $?; sh <&-; echo $?", "a 2\ntwo\n0\n0\n", ""},
		{"printf 'read x\\nfirst\\necho $x\\ncat\\nthe\\nrest\\n' | sh", "first\nthe\nrest\n", ""},
		{"printf 'cat <<EOF\\n$0 a \\\\\\nb\\nEOF\\nif true\\nthen\\n  echo yes\\nfi; echo more\\n(exit 4)' | sh; echo $?", "gosh a b\nyes\nmore\n4\n", ""},
		{"printf 'f() {\\n  local x=$1\\n  echo $x\\n}\\nexport A=1\\nf 2\\nsh -c \"echo \\\\$A\"' | sh", "2\n1\n", ""},
		{"printf 'trap \"echo bye\" EXIT\\necho a\\nfalse' | sh; echo $?", "a\nbye\n1\n", ""},
		{"printf 'set -e\\nfalse\\necho no\\n' | sh; echo $?; printf 'false\\necho yes\\nexit 5\\necho no' | sh; echo $?", "1\nyes\n5\n", ""},
		{"printf 'echo a\\n\\n# nothing\\necho b; if then\\necho c\\n' | sh; echo $?", "a\n2\n", "sh:4:9:"},
		{"printf 'echo a; if true' | sh; echo $?", "2\n", "sh:1:9:"},
		{"printf 'false\\n\\n' | sh; echo $?; printf '' | sh; echo $?", "1\n0\n", ""},
	} {
		t.Run(tt.script, func(t *testing.T) {
			out := runIn(t, root, tt.script)
			if out.Stdout != tt.stdout || !strings.Contains(out.Stderr, tt.stderr) || (tt.stderr == "" && out.Stderr != "") {
				t.Errorf("prints %q and %q;\nwant %q and %q", out.Stdout, out.Stderr, tt.stdout, tt.stderr)
			}
		})
	}
}
