package console

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

// Results say the same as YAML, also to readers of YAML 1.1, and a text in them is no command for a CI job's log.
func TestYAMLMatchesJSON(t *testing.T) {
	t.Parallel()
	const result = `{"n":123456789012345,"f":0.5,"no":null,"is":true,"list":[],"map":{},"more":[{"a":1,"b":[2]}],"texts":["true","yes","010","1:30","null","~",""," x","a: b","# c","two\nlines\n","::error::x\n::error::y","##[error]z","\udb40\udc01","\u009b31m","Ü"]}` + "\n"
	var out bytes.Buffer
	w := yamlWriter{to: &out}
	for _, part := range []string{result[:20], result[20:], result} {
		if _, err := w.Write([]byte(part)); err != nil {
			t.Fatal(err)
		}
	}
	documents := strings.Split(out.String(), "---\n")
	if len(documents) != 3 {
		t.Fatalf("%d documents, want two:\n%s", len(documents)-1, &out)
	}
	back, err := yaml.YAMLToJSON([]byte(documents[1]))
	if err != nil {
		t.Fatal(err)
	}
	var want, got any
	if err := json.Unmarshal([]byte(result), &want); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(back, &got); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s\n%s", diff, &out)
	}
	for line := range strings.Lines(out.String()) {
		if strings.HasPrefix(strings.TrimSpace(line), "::") || strings.Contains(line, "##[") || strings.Contains(line, "\u009b") {
			t.Errorf("a log obeys %q", line)
		}
	}
}
