package withhold_test

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/withhold"
)

var placeholder = regexp.MustCompile(`\[withheld-[0-9a-f]{6}\]`)

// shortened returns a text with # for each placeholder.
func shortened(text string) string { return placeholder.ReplaceAllString(text, "#") }

func TestOnlyKnownWordsAreKept(t *testing.T) {
	const value = "hunter2-Zq81"
	f := withhold.New()
	f.Learn(`echo "draining $node"; etcdctl put /app/motd "$v" --port 8443 --retries 110 --endpoints 192.0.2.7:2379`)

	for text, want := range map[string]string{
		"draining\n":                          "draining\n",
		"Error: context deadline exceeded":    "Error: context deadline exceeded",
		"exit status 77 after 1.5s":           "exit status 77 after 1.5s",
		"dial tcp 192.0.2.1:2379: refused":    "dial tcp 192.0.2.1:2379: refused",
		"8443":                                "8443",
		"2":                                   "2",
		value + "\n":                          "#\n",
		"+ etcdctl put /app/motd " + value:    "+ etcdctl put /app/motd #",
		"mv: cannot stat '" + value + "'":     "mv: cannot stat '#'",
		value + ": command not found":         "#: command not found",
		"etcd-cluster-key.member":             "#",
		"horse and battery":                   "#",
		"pin: 4711":                           "#",
		"4711":                                "#",
		"echo 4111111111111111":               "echo #",
		"4111 1111 1111 1111":                 "#",
		"key: 4111 1111 1111 1111":            "key: #",
		"key: [104 117 110 116 101 114 50]":   "key: [#]",
		`put key $'\320\277\320\260'`:         `put key $'\#'`,
		"key: h u n t e r":                    "key: #",
		"at 03:04:05":                         "at 03:04:05",
		"to 192.0.2.7:2379,192.0.2.7:8443":    "to 192.0.2.7:2379,192.0.2.7:8443",
		"dial unix hunter2.sock: i/o timeout": "dial unix #: i/o timeout",
		"hunter2 DeadlineExceeded hunter3":    "# DeadlineExceeded #",
		"h u n t e r 2":                       "#",
		"!#%?~!^+":                            "#",
		"пароль \x00\xff":                     "#",
		fmt.Sprintf("%d", []byte(value)):      "[#]",
		fmt.Sprintf("% x", value):             "#",
		hex.EncodeToString([]byte(value)):     "#",
		`{"key":"` + encoded(value) + `"}`:    `{"key":"#"}`,
		"error: " + value + "\nnot found\n":   "error: #\nnot found\n",
	} {
		got := f.Text(text)
		if shortened(got) != want {
			t.Errorf("got %q for %q, want %q", got, text, want)
		}
		if again := f.Text(got); again != got {
			t.Errorf("got %q when %q is filtered again, want no change", again, got)
		}
	}
}

func encoded(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

func TestPlaceholdersCanBeComparedOnlyWithinOneFilter(t *testing.T) {
	f := withhold.New()
	first := f.Text("hunter2")
	if got := f.Text("rm hunter2"); got != "rm "+first {
		t.Errorf("got %q for the same word, want the placeholder %s", got, first)
	}
	if f.Text("hunter3") == first && f.Text("hunter4") == first {
		t.Errorf("got %s for other words too, want other placeholders", first)
	}
	second := withhold.New().Text("hunter2")
	third := withhold.New().Text("hunter2")
	if second == first && third == first {
		t.Errorf("got %s from other filters too, want placeholders that nobody can compute", first)
	}
}

func TestEtcdLogKeepsItsMessagesAndNotItsRequests(t *testing.T) {
	const (
		entry = `{"level":"warn","ts":"2026-01-02T03:04:05.678901Z","caller":"txn/util.go:93","msg":"apply request took too long",` +
			`"expected-duration":"100ms","size":5,"request":"key:\"%s\"","steps":["%[1]s"]}` + "\n"
		panicked = "panic: %s\n"
	)
	log := fmt.Sprintf(entry, "hunter2") + fmt.Sprintf(panicked, "hunter2")
	want := fmt.Sprintf(entry, "#") + fmt.Sprintf(panicked, "#")

	got := withhold.New().EtcdLog(log)
	if shortened(got) != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	if first, _, _ := strings.Cut(got, "\n"); !json.Valid([]byte(first)) {
		t.Errorf("got %s, want valid JSON", first)
	}
}

func TestExitOfEtcdIsFilteredWhereItIsQuotedAndNeverLearned(t *testing.T) {
	const refused = "flag provided but not defined: -enable-v9"
	f := withhold.New()
	f.AddExit("panic: hunter2")
	f.AddExit(refused)
	f.Learn("m1 crashed: panic: hunter2")

	for got, want := range map[string]string{
		f.Exits("m2 collapsed: panic: hunter2"): "m2 collapsed: panic: #",
		f.Text("m1 crashed: hunter2"):           "m1 crashed: #",
		f.Exits(refused):                        refused,
	} {
		if shortened(got) != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSystemErrorsAreKept(t *testing.T) {
	f := withhold.New()
	for _, text := range []string{
		"cannot allocate memory", "too many open files", "input/output error", "read-only file system", "disk quota exceeded",
		"fatal error: runtime: out of memory",
	} {
		if got := f.Text(text); got != text {
			t.Errorf("got %q, want %q", got, text)
		}
	}
}
