package agent

import (
	"bytes"
	"io"
	"strings"
	"testing"
)

func TestGreeting(t *testing.T) {
	for said, want := range map[string]string{
		greeting + "\nrest":               "",
		"":                                "exited before the handshake",
		"firedrill agent, protocol 9\n":   "different firedrill build",
		"OCI runtime exec failed: no\x00": "OCI runtime exec failed: no",
		strings.Repeat("y", 10_000):       "yyyy",
	} {
		r := strings.NewReader(said)
		err := readGreeting(r)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: %v, want %q", said, err, want)
		}
		if rest, _ := io.ReadAll(r); err == nil && string(rest) != "rest" {
			t.Errorf("after the greeting there is %q", rest)
		}
	}
}

func FuzzReadGreeting(f *testing.F) {
	f.Add([]byte(greeting + "\n"))
	f.Add([]byte("\x00\x01yamux\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		err := readGreeting(bytes.NewReader(text))
		if good := bytes.HasPrefix(text, []byte(greeting+"\n")) || bytes.HasPrefix(text, []byte(greeting+"\r")) || string(text) == greeting; err == nil && !good {
			t.Errorf("%q passes for a greeting", text)
		}
	})
}
