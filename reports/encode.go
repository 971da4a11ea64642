package reports

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"unicode"
	"unicode/utf16"
)

// NewEncoder returns a JSON encoder whose output is safe to show in a terminal or a CI log. Unsafe characters are written as
// \uXXXX, which does not change the decoded value.
func NewEncoder(to io.Writer) *json.Encoder {
	e := json.NewEncoder(printableJSON{to})
	e.SetEscapeHTML(false)
	return e
}

// printableJSON escapes the non-printable characters that encoding/json leaves alone, such as U+009B, which starts a terminal
// control sequence. It also breaks up "##["; see harness.Printable. Each Write must be a whole document, as it is with
// json.Encoder.
type printableJSON struct{ to io.Writer }

func (p printableJSON) Write(document []byte) (int, error) {
	var out bytes.Buffer
	for _, r := range string(bytes.ReplaceAll(document, []byte("##"), []byte(`#\u0023`))) {
		if r == '\n' || unicode.IsGraphic(r) {
			out.WriteRune(r)
			continue
		}
		for _, unit := range utf16.Encode([]rune{r}) {
			fmt.Fprintf(&out, `\u%04x`, unit)
		}
	}
	if _, err := p.to.Write(out.Bytes()); err != nil {
		return 0, err
	}
	return len(document), nil
}
