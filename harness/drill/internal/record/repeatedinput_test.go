package record

import (
	"strings"
	"testing"
)

func TestRepeatedInputIsShownOnce(t *testing.T) {
	functions := strings.Repeat("f() { :; }\n", minRepeated)
	var last lastInput
	for i, c := range []struct{ input, want string }{
		{"host=a\n" + functions, "host=a\n" + functions},
		{"host=a\n", "host=a\n"},
		{"host=b\n" + functions + "f", "host=b\n(lines 2 to 11 are the same as in step 1)\nf"},
		{"host=c\n" + functions, "host=c\n(lines 2 to 11 are the same as in step 1)\n"},
	} {
		if got := last.shorten(i+1, c.input); got != c.want {
			t.Errorf("step %d: got %q, want %q", i+1, got, c.want)
		}
	}
}
