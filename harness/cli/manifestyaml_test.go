package cli

import (
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

// What a user types stays text, whatever it means in YAML, and wherever it stands.
func TestTextInYAML(t *testing.T) {
	for _, text := range []string{
		"", " ", "a: b", "- a", "# a", "'a' \"b\"", "5", "null", "*a", "{{.}}", "a\nb: c", "a\n", "\n", "a\r\nb", "a\rb", "a\tb", "\u2028", "\x85",
		strings.Repeat("long words ", 50), strings.Repeat("long words ", 50) + "\n",
	} {
		quoted, err := inYAML(text)
		if err != nil {
			t.Fatal(err)
		}
		var read struct{ Args []string }
		if err := yaml.Unmarshal([]byte("args:\n        - "+quoted+"\n        - end\n"), &read); err != nil || len(read.Args) != 2 || read.Args[0] != text {
			t.Errorf("%q became %s, which is read as %q: %v", text, quoted, read.Args, err)
		}
	}
}
