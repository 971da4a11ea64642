package password

import (
	"strings"
	"testing"
)

// Without this bound, a line with many spans takes quadratic time. BenchmarkRedactLongLine measures the growth.
func TestContextOfASpanIsBounded(t *testing.T) {
	nearest := strings.Repeat("x", maxBefore)
	for name, test := range map[string]struct{ prefix, want string }{
		"the first line": {prefix: "password=", want: "password="},
		"a later line":   {prefix: "user=ops\npassword=", want: "password="},
		"a long line":    {prefix: "too far away " + nearest, want: nearest},
	} {
		f := newFile("settings", test.prefix+"sesame")
		got := f.before(span{start: len(test.prefix), end: len(f.text)})
		if got != test.want {
			t.Errorf("%s: got the context %q, want %q", name, got, test.want)
		}
	}
}
