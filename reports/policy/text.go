package policy

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// longest is how long a file may be, in bytes.
const longest = 1 << 20

// ReadYAML reads a file that people wrote and editors saved: one YAML document, in which each key is there once. It
// returns the node at the top, nil if the file has nothing but comments. Errors name the line and the cause.
func ReadYAML(text []byte) (top *yaml.Node, err error) {
	if len(text) > longest {
		return nil, fmt.Errorf("it is longer than %d bytes", longest)
	}
	if text, err = plainText(text); err != nil {
		return nil, err
	}
	for documents := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var next yaml.Node
		err := documents.Decode(&next)
		if errors.Is(err, io.EOF) {
			return top, nil
		}
		if err == nil {
			err = next.Decode(new(any)) // which finds repeated keys
		}
		switch {
		case err != nil:
			return nil, errors.New(strings.Join(strings.Fields(err.Error()), " "))
		case next.Content[0].ShortTag() == "!!null":
		case top != nil:
			return nil, fmt.Errorf("line %d begins another document, and one is read", next.Line)
		default:
			top = next.Content[0]
		}
	}
}

// curly finds a value in the quotes of a word processor.
var curly = lazyregexp.New(`[:,\[-]\s*[“”„‟‘’‚‛«»]`)

// plainText returns a file as UTF-8 with plain spaces. Windows saves text as UTF-16 as well. What editors and
// spreadsheets leave in a file and YAML reads otherwise than people is an error that names the line.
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
		return nil, errors.New("it has NUL characters: was the file saved as UTF-16 or UTF-32? Save it as UTF-8")
	}
	text = bytes.ReplaceAll(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
	isJSON := bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) // where tabs mean nothing
	n := 0
	for line := range bytes.Lines(text) {
		n++
		if !utf8.Valid(line) {
			return nil, fmt.Errorf("line %d is not UTF-8: was the file saved in a Windows code page? Save it as UTF-8", n)
		}
		content, _, _ := strings.Cut(string(line), "#")
		indent := content[:len(content)-len(strings.TrimLeft(content, " \t"))]
		switch {
		case strings.TrimSpace(content) == "":
		case strings.Contains(indent, "\t") && !isJSON:
			return nil, fmt.Errorf("line %d is indented by a tab: YAML takes spaces alone", n)
		case strings.ContainsAny(content, "\u00a0\u2007\u202f\u200b\ufeff"):
			return nil, fmt.Errorf("line %d has a non-breaking or invisible space: type the line again", n)
		case strings.HasPrefix(content, "```"):
			return nil, fmt.Errorf("line %d begins with ```, which is Markdown: remove such lines", n)
		case curly.MatchString(content):
			return nil, fmt.Errorf(`line %d has the quotation marks of a word processor: type "`, n)
		}
	}
	return text, nil
}
