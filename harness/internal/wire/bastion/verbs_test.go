package bastion

import (
	"strings"
	"testing"
)

func TestCheck(t *testing.T) {
	for _, c := range []struct {
		line string // split at spaces; "" stays out, '' is an empty argument
		want string // in the error; "": it is one that is allowed
	}{
		{"ls", ""},
		{"ls --json", ""},
		{"ls m1", "got 1 argument"},
		{"exec m1 etcdctl get / --prefix", ""},
		{"exec m1", "exec NAME COMMAND [ARG…]"},
		{"exec m1 ''", "is empty"},
		{"exec m1 echo ''", ""},
		{"exec M1 true", `"M1" is not a host name`},
		{"exec leader true", `"leader" is not a host name`},
		{"put m1 /x 0644", ""},
		{"put m1 /x 644", ""},
		{"put m1 /x rw", "octal"},
		{"put m1 /x 1777", "octal"},
		{"put m1 /x -1", "octal"},
		{"put m1 '' 0644", "is empty"},
		{"put m1 /x", "put NAME PATH MODE"},
		{"put-tree m1 /x", ""},
		{"get m1 /x", ""},
		{"get m1 /x /y", "get NAME PATH"},
		{"get-tree m1 /x", ""},
		{"logs m1", ""},
		{"logs m1 --follow", ""},
		{"logs m1 --json", "logs NAME [--follow]"},
		{"logs --follow", "got 1 argument"},
		{"start m1", ""},
		{"start m1 --force-new-cluster --initial-cluster=m1=https://127.0.0.1:2380", ""},
		{"start m1 force-new-cluster", "use the form --name=value"},
		{"start m1 --", "use the form --name=value"},
		{"start m1 --=x", "use the form --name=value"},
		{"stop m1", ""},
		{"status m1 --json", ""},
		{"new m4 m5", ""},
		{"new", "new NAME…"},
		{"new m4 M5", `"M5" is not a host name`},
		{"on m1", ""}, {"off m1", ""}, {"reboot m1", ""},
		{"reboot m1 m2", "reboot NAME"},
		{"certify m1 /root/pki.bundle.tar.gz", ""},
		{"certify m1", "certify NAME BUNDLE"},
		{"announce m1 m2 m3", ""},
		{"announce", "announce NAME…"},
		{"restart-components", ""},
		{"restart-components m1", "got 1 argument"},
		{"stop-controllers", ""},
		{"start-controllers 6s", ""}, {"start-controllers 0s", ""},
		{"start-controllers", "start-controllers AFTER"},
		{"start-controllers -6s", "not a duration"},
		{"backups", ""}, {"backups --json", ""},
		{"backup backup-001.db", ""},
		{"backup ''", "is empty"},
		{"bundle", ""},
		{"env", ""},
		{"env m1", "got 1 argument"},
		{"tool etcdctl", ""}, {"tool etcdutl snapshot status x", ""},
		{"tool etcd", "not one of etcd's tools"},
		{"tool", "etcdctl|etcdutl [ARG…]"},
		{"join ann", ""},
		{"join", "join WHO"},
		{"join ''", "is empty"},
		{"join \x1b[31m", "a single line of text"},
		{"notice", ""}, {"done", ""},
		{"done it", "got 1 argument"},
		{"call-off enough", ""},
		{"call-off", "call-off REASON"},
		{"call-off a\x00b", "NUL"},
		{"exce m1 true", "did you mean exec?"},
		{"restart", "did you mean restart-components or start?"},
		{"get-three m1 /x", "did you mean get-tree or put-tree?"},
		{"destroy m1", "the commands are ls, exec, put"},
	} {
		words := strings.Fields(c.line)
		for i := range words {
			words[i] = strings.Trim(words[i], "'")
		}
		err := Call{Verb: words[0], Args: words[1:]}.Check()
		if (err == nil) != (c.want == "") || err != nil && (!strings.Contains(err.Error(), c.want) || !strings.Contains(err.Error(), "\nhint: ")) {
			t.Errorf("%s: %v, want %q", c.line, err, c.want)
		}
	}
	for by, fine := range map[string]bool{"": true, "restore.sh": true, "Böttcher's shell": true, "two\nlines": false, "\x1b[31m": false, "\xff": false, strings.Repeat("x", 300): false} {
		if err := (Call{By: by, Verb: List}).Check(); (err == nil) != fine {
			t.Errorf("by %q: %v", by, err)
		}
	}
	if err := (Call{Verb: Exec, Args: []string{"m1", "echo", "a\x00b"}}).Check(); err == nil {
		t.Error("an argument with a NUL is allowed")
	}
}
