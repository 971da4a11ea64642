package yamlfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"unicode/utf16"
	"unicode/utf8"
)

// plainText returns a file as UTF-8, with the line ends of Unix and without a byte order mark. Windows also saves text as UTF-16.
func plainText(text []byte) ([]byte, error) {
	for mark, order := range map[string]binary.ByteOrder{"\xff\xfe": binary.LittleEndian, "\xfe\xff": binary.BigEndian} {
		if rest, is := bytes.CutPrefix(text, []byte(mark)); is && len(rest)%2 == 0 {
			units := make([]uint16, len(rest)/2)
			for i := range units {
				units[i] = order.Uint16(rest[2*i:])
			}
			text = []byte(string(utf16.Decode(units)))
		}
	}
	text = bytes.TrimPrefix(text, []byte("\ufeff"))
	if bytes.IndexByte(text, 0) >= 0 {
		return nil, errors.New("the file contains NUL characters, so it may be UTF-16 or UTF-32: save it as UTF-8")
	}
	text = bytes.ReplaceAll(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
	number := 0
	for line := range bytes.Lines(text) {
		number++
		if !utf8.Valid(line) {
			return nil, fmt.Errorf("line %d is not UTF-8: was the file saved in a Windows code page? Save it as UTF-8", number)
		}
	}
	return text, nil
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
