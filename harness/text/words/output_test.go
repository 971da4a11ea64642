package words

import (
	"strings"
	"testing"
)

func TestErrorInSkipsTextAfterTheError(t *testing.T) {
	for printed, want := range map[string]string{
		" \n":                          "",
		"FAILED! no disk\nerrors: 1\n": "FAILED! no disk",
		"opening\nno leader\n":         "no leader",
		"Error: unknown flag: --x\nUsage:\n  etcdctl [flags]\n":                                                "Error: unknown flag: --x",
		"opening\nthese are missing:\n  a.db\n":                                                                "these are missing:\na.db",
		"Unable to start service etcd: Job for etcd.service failed.\nSee \"systemctl status etcd.service\".\n": "Unable to start service etcd: Job for etcd.service failed.",
	} {
		if got := ErrorIn(printed); got != want {
			t.Errorf("ErrorIn(%q) = %q, want %q", printed, got, want)
		}
	}
}

func TestErrorInQuotesTheMessageOfALogEntry(t *testing.T) {
	const entry = `{"level":"fatal","ts":"2027","msg":"conflicting variable","environment-variable":"ETCDCTL_USER","stacktrace":"main.main"}`
	if got, want := ErrorIn(entry), "conflicting variable: ETCDCTL_USER"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFirstErrorSkipsProgressAndRepetitions(t *testing.T) {
	const summary = "\ntar: Exiting with failure status due to previous errors\n"
	const deadline = "\nError: context deadline exceeded\n"
	for _, c := range []struct{ printed, want string }{
		{"", ""},
		{"saving\nno leader", ""},
		{"tar: Removing leading `/' from member names\r\ntar: a: Cannot stat\r\ntar: b: Cannot stat" + summary, "tar: a: Cannot stat"},
		{"gzip: stdin: not in gzip format" + strings.Repeat("\nfile", 100) + summary, "gzip: stdin: not in gzip format"},
		{"ssh: connect to host m3 port 22: No route to host\nrsync error: unexplained error", "ssh: connect to host m3 port 22: No route to host"},
		{"Warning: no host key\n+ echo 'step: not done'\nsaved: error.log" + summary, ""},
		{"Error: unknown flag: --x\nUsage:\n  --y  default: no", ""},
		{`{"level":"warn","msg":"retrying","error":"rpc error: desc = connection error: desc = \"refused\""}` + deadline, "refused"},
		{`{"level":"warn","msg":"retrying","error":"desc = context deadline exceeded"}` + deadline + deadline, ""},
	} {
		if got := FirstError(c.printed); got != c.want {
			t.Errorf("FirstError(%q) = %q, want %q", c.printed, got, c.want)
		}
	}
}

func TestOwnErrorIgnoresWhatACommandOnlyPrints(t *testing.T) {
	for _, c := range []struct {
		command, printed string
		want             bool
	}{
		{"sudo /bin/ls /b | head", "/bin/ls: cannot access '/b'", true},
		{"etcdctl member list | cut -f1", "Error: context deadline exceeded", true},
		{"tail backup.log", "ls: cannot access '/b'", false},
		{"echo 'Error: no etcdctl'", "Error: no etcdctl", false},
		{"tar -cf a.tar /b", "tar: Removing leading `/' from member names", false},
	} {
		if got := OwnError(c.command, c.printed); (got == c.printed) != c.want {
			t.Errorf("%s: got %q, want an error: %v", c.command, got, c.want)
		}
	}
}
