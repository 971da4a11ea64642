package yamlfile

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// encodingError returns an error if a text that the library has refused is not UTF-8. The library also reads UTF-16 that has a
// byte order mark, but the line of a mistake is only found in UTF-8.
func encodingError(text []byte, refusal error) error {
	if bytes.IndexByte(text, 0) >= 0 {
		return fmt.Errorf("the file contains NUL characters, so it may be UTF-16 or UTF-32: save it as UTF-8 (%s)", words.Clip(refusal.Error(), 100))
	}
	for i, line := range bytes.Split(text, []byte("\n")) {
		if !utf8.Valid(line) {
			return fmt.Errorf("line %d is not UTF-8: was the file saved in a Windows code page? Save it as UTF-8", i+1)
		}
	}
	return nil
}

// Wikis and word processors leave these characters in a text. People take them for spaces and quotes, and YAML does not.
const (
	invisibleSpaces = "\u00a0\u2007\u202f\u200b\ufeff"
	curlyQuotes     = "“”„‟‘’‚‛«»"
)

func invisibleSpaceError(line int) error {
	return fmt.Errorf("line %d has a non-breaking or invisible space: retype the line", line)
}

func curlyQuoteError(line int) error {
	return fmt.Errorf(`line %d has curly quotation marks: replace them with "`, line)
}
