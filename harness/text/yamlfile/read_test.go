package yamlfile_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/text/yamlfile"
)

// asText returns the keys and values of a node as they are written.
func asText(n *yaml.Node) any {
	var items []any
	for _, child := range n.Content {
		items = append(items, asText(child))
	}
	if n.Kind == yaml.ScalarNode {
		return n.Value
	}
	return items
}

func inUTF16(text string) string {
	saved := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(text)) {
		saved = append(saved, byte(unit), byte(unit>>8))
	}
	return string(saved)
}

const plain = "job:\n  user: röot\n  files: [/a, /b]\n"

func TestAFileIsReadAsPeopleSaveIt(t *testing.T) {
	const want = `["job",["user","röot","files",["/a","/b"]]]`
	for name, text := range map[string]string{
		"plain":               plain,
		"BOM and CRLF":        "\ufeff" + strings.ReplaceAll(plain, "\n", "\r\n"),
		"CR":                  strings.ReplaceAll(plain, "\n", "\r"),
		"UTF-16":              inUTF16(strings.ReplaceAll(plain, "\n", "\r\n")),
		"no last newline":     strings.TrimSpace(plain),
		"empty documents":     "---\n# none\n---\n" + plain + "...\n---\n",
		"comments":            "# “a”\u00a0\tb\n" + plain,
		"tabs inside a list":  strings.Replace(plain, " /b", "\n  \t/b", 1),
		"JSON with tabs":      "{\n\t\"job\": {\n\t\t\"user\": \"röot\",\n\t\t\"files\": [\"/a\", \"/b\"]\n\t}\n}\n",
		"merges and own keys": "job:\n  <<: [{user: röot}, {user: other, files: none}]\n  files: [/a, /b]\n",
	} {
		top, err := yamlfile.Read(strings.NewReader(text))
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if got, _ := json.Marshal(asText(top)); string(got) != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func TestValuesStayAsTheyAreWritten(t *testing.T) {
	for text, want := range map[string]string{
		"[010, 1:30, no, 3.50]":                   "[010 1:30 no 3.50]",
		"a: &x {b: &y c}\nd: {<<: *x, e: [*y]}\n": "[a [b c] d [b c e [c]]]",
		"a: '“b”\u00a0'":                          "[a “b”\u00a0]",
		"a: it’s":                                 "[a it’s]",
		"a: |\n  if b; then\n  \tc\n  fi":         "[a if b; then\n\tc\nfi]",
	} {
		top, err := yamlfile.Read(strings.NewReader(text))
		if err != nil {
			t.Errorf("%q: %v", text, err)
		} else if got := fmt.Sprint(asText(top)); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestAFileWithOnlyCommentsHasNoTop(t *testing.T) {
	for _, text := range []string{"", "# a\n", "---\n"} {
		if top, err := yamlfile.Read(strings.NewReader(text)); top != nil || err != nil {
			t.Errorf("%q: got %v and %v, want neither", text, top, err)
		}
	}
}

func TestAnErrorIsOneLineAndNamesTheMistakesLine(t *testing.T) {
	manyAliases := "k0: &k0 [a, a]\n"
	for i := range 40 {
		manyAliases += fmt.Sprintf("k%d: &k%[1]d [*k%d, *k%[2]d]\n", i+1, i)
	}
	for _, c := range []struct{ text, want string }{
		{"job:\n  user: a\n\tfiles: b\nc: d\n", "line 3 is indented with a tab"},
		{"job:\n\tuser: a\n", "line 2 is indented with a tab"},
		{plain + " b: c\nd: e\n", "line 4 is not valid YAML: did not find expected key"},
		{plain + "b: c\n  d: e\nf: g\n", "line 5 has a key inside a value"},
		{plain + "b\nc: d\n", "line 4 is not valid YAML: could not find expected ':'"},
		{plain + "b: [c\nd: e\nf: g\n", "line 4 is not valid YAML: did not find expected ',' or ']'"},
		{"a: 'b\n" + plain, "line 1 is not valid YAML: found unexpected end of stream"},
		{"{\n\t\"a\": 1,\n\t\"b\": 2\n\t\"c\": 3\n}\n", "line 3 is not valid YAML: did not find expected ','"},
		{plain + "b: *c\nd: e\n", "line 4 is not valid YAML: unknown anchor 'c'"},
		{plain + "b: \x1b[1m\nd: e\n", "line 4 is not valid YAML: control characters"},
		{"```yaml\n" + plain + "```\n", "line 1 begins with ```"},
		{plain + "b:\u00a0c\nd: e\n", "line 4 has a non-breaking"},
		{plain + "\u00a0\u00a0b: c\n", "line 4 has a non-breaking"},
		{"a:\n  b:\u00a0c\n  d: e\n", "line 2 has a non-breaking"},
		{plain + "b: “c”\n", "line 4 has curly quotation marks"},
		{plain + "b: “c: d”\n", "line 4 has curly quotation marks"},
		{plain + "# N\xe4chtlich\n", "line 4 is not UTF-8"},
		{"j\x00o\x00", "the file contains NUL characters"},
		{"\xff\xfe\x00\x00j\x00\x00\x00", "the file contains NUL characters"},
		{inUTF16(plain + "b: *c\n"), "the file contains NUL characters, so it may be UTF-16 or UTF-32: save it as UTF-8 (yaml: unknown anchor"},
		{"\ufeff" + strings.ReplaceAll(plain+"b: *c\nd: e\n", "\n", "\r\n"), "line 4 is not valid YAML: unknown anchor 'c'"},
		{strings.ReplaceAll(plain+"b: *c\nd: e\n", "\n", "\r"), "line 4 is not valid YAML: unknown anchor 'c'"},
		{plain + "---\nb: c\n", "line 4 begins a second YAML document"},
		{plain + strings.Repeat("rate: 40\n", 5000), `line 5 repeats the key "rate" of line 4`},
		{plain + "b: {{ c }}\n", "line 4 has braces or brackets where a key is expected"},
		{plain + "<<: c\n", "line 4 merges a value that is not a mapping"},
		{"a: &a\n  b: *a\n", "line 2 has an alias inside its own anchor"},
		{manyAliases, "the file has more than 100,000 values"},
		{"# " + strings.Repeat("x", 1<<20), "the file is larger than 1.0 MiB"},
	} {
		_, err := yamlfile.Read(strings.NewReader(c.text))
		if err == nil || !strings.HasPrefix(err.Error(), c.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%.60q: got %.200v, want one line that begins with %q", c.text, err, c.want)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add(plain)
	f.Add("a: &a {b: [c]}\nd: {<<: *a}\n\te")
	f.Fuzz(func(t *testing.T, text string) {
		if _, err := yamlfile.Read(strings.NewReader(text)); err != nil && (len(err.Error()) > 600 || strings.Contains(err.Error(), "<nil>")) {
			t.Errorf("got %q, want a short error with its cause", err)
		}
	})
}
