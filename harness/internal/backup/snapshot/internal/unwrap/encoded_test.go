package unwrap

import (
	"strings"
	"testing"
)

// base85 has each character of that encoding once.
const base85 = "!\"#$%&'()*+,-./0123456789:;<=>?@ABCDEFGHIJKLMNOPQRSTUVWXYZ[\\]^_`abcdefghijklmnopqrstu"

func TestOnlyALongBlockWithoutSeparatorsIsEncodedData(t *testing.T) {
	long := func(text string) string { return strings.Repeat(text, 2*minBlock/len(text)) }
	for name, c := range map[string]struct {
		text string
		want bool
	}{
		"base64":                 {"data: " + long("abcXYZ0189+/"), true},
		"base85":                 {long(base85), true},
		"lines of base85":        {long("x" + base85 + "\n" + "x" + base85[1:] + "!\n"), true},
		"a short hex dump":       {"00000000 00 01 02 03 04 05 06 07", false},
		"a list with bars":       {long("abcXYZ0189|"), false},
		"a list with carets":     {long("abcXYZ0189^"), false},
		"a list with semicolons": {long("abcXYZ0189;"), false},
		"words":                  {long(base85 + " "), false},
		"fields of JSON":         {long(base85 + `":`), false},
		"short lines":            {long("abcXYZ0189\n"), false},
		"one short line":         {base85, false},
	} {
		if got := encoded([]byte(c.text)); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
