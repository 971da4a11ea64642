package cli

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"text/template"

	"github.com/google/go-cmp/cmp"
)

var updateReference = flag.Bool("update", false, "rewrite the generated pages of the manual, and the golden files")

// referenceTable is a table of flags or keys.
type referenceTable struct {
	Title, Text string // above the table; both may be empty
	Column      string // the heading of the first column; "": key
	Rows        []referenceRow
}

type referenceRow struct {
	Key              string // one name, or several with commas between them
	Meaning, Default string // Markdown
}

func (t referenceTable) HasDefaults() bool {
	return slices.ContainsFunc(t.Rows, func(r referenceRow) bool { return r.Default != "" })
}

func (r referenceRow) KeyCell() string {
	return "`" + strings.NewReplacer(", ", "`, `", "|", `\|`).Replace(r.Key) + "`"
}

func (r referenceRow) MeaningCell() (string, error) {
	if r.Meaning == "" {
		return "", fmt.Errorf("%s has no description", r.Key)
	}
	return strings.ReplaceAll(r.Meaning, "|", `\|`), nil
}

// helpAsMarkdown escapes the characters of a help text that Markdown would read as markup.
var helpAsMarkdown = strings.NewReplacer("*", `\*`, "<", `\<`).Replace

// goldenReference compares a page of manual/reference with the output of its template.
func goldenReference(t *testing.T, name string, data any) {
	t.Helper()
	var page bytes.Buffer
	templates := template.Must(template.ParseGlob("testdata/reference/*.tmpl"))
	if err := templates.ExecuteTemplate(&page, name+".tmpl", data); err != nil {
		t.Fatal(err)
	}
	compareGolden(t, "../../cmd/firedrill/manual/reference/"+name+".md", page.String(), "run `make manual`")
}

// compareGolden compares a file with the text that the code gives today. With -update it writes the file.
func compareGolden(t *testing.T, path, text, remedy string) {
	t.Helper()
	if *updateReference {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	stored, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(text, string(stored)); diff != "" {
		t.Errorf("%s is out of date: %s (-want +got):\n%s", path, remedy, diff)
	}
}
