package yamlfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"sort"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// maxBytes is the limit of a file's size.
const maxBytes = 1 << 20

// Read returns the root node of a single-document file, or nil if the file has only comments. Aliases and merge keys ("<<") are
// expanded, and all mapping keys are unique scalars. An error names the line of the first mistake.
func Read(file io.Reader) (top *yaml.Node, err error) {
	documents, err := readDocuments(file)
	switch {
	case err != nil:
		return nil, err
	case len(documents) == 0:
		return nil, nil
	case len(documents) > 1:
		return nil, fmt.Errorf("line %d begins a second YAML document, but only one is allowed: remove the ---", documents[1].Line)
	}
	return new(expansion).of(documents[0].Content[0])
}

func readDocuments(file io.Reader) ([]*yaml.Node, error) {
	text, err := io.ReadAll(io.LimitReader(file, maxBytes+1))
	if err != nil {
		return nil, err
	}
	if len(text) > maxBytes {
		return nil, fmt.Errorf("the file is larger than %s", words.Bytes(maxBytes))
	}
	documents, err := parse(text)
	if err != nil {
		text = []byte(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(strings.TrimPrefix(string(text), "\ufeff")))
		if err := encodingError(text, err); err != nil {
			return nil, err
		}
		return nil, syntaxError(text)
	}
	return documents, nil
}

// Bool returns the meaning of true and false, and of their other spellings in YAML 1.1, such as yes and off.
func Bool(word string) (value, ok bool) {
	switch strings.ToLower(word) {
	case "true", "yes", "y", "on":
		return true, true
	case "false", "no", "n", "off":
		return false, true
	}
	return false, false
}

// parse returns the documents that are not empty.
func parse(text []byte) (documents []*yaml.Node, err error) {
	for decoder := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var next yaml.Node
		switch err := decoder.Decode(&next); {
		case errors.Is(err, io.EOF):
			return documents, nil
		case err != nil:
			return nil, err
		case next.Content[0].ShortTag() != "!!null":
			documents = append(documents, &next)
		}
	}
}

var libraryPrefix = lazyregexp.New(`^yaml: (line \d+: )?`)

// syntaxError explains why a text cannot be parsed. The library names the start of the surrounding block, or no line. So
// syntaxError searches for the first line after which the text has the same error.
func syntaxError(text []byte) error {
	lines := slices.Collect(bytes.Lines(text))
	problemOf := func(count int) string {
		// For a block that starts in the first line, the library would name the end of the text.
		_, err := parse(append([]byte("\n"), bytes.Join(lines[:count], nil)...))
		return fmt.Sprint(err)
	}
	problem := problemOf(len(lines))
	at := sort.Search(len(lines), func(i int) bool { return problemOf(i+1) == problem })
	if before, _ := parse(bytes.Join(lines[:at], nil)); len(before) > 0 { // an invisible space there may be the cause
		if _, err := new(expansion).of(before[0].Content[0]); err != nil {
			return err
		}
	}
	line := string(lines[at])
	content := strings.TrimLeft(line, " \t")
	switch {
	case strings.Contains(strings.TrimSuffix(line, content), "\t") && !strings.Contains(problem, "expected ','"): // tabs may indent JSON
		return fmt.Errorf("line %d is indented with a tab: YAML allows only spaces", at+1)
	case strings.HasPrefix(content, "```"):
		return fmt.Errorf("line %d begins with ```, which is Markdown: remove such lines", at+1)
	case strings.ContainsAny(line, invisibleSpaces):
		return invisibleSpaceError(at + 1)
	case strings.ContainsAny(line, curlyQuotes):
		return curlyQuoteError(at + 1)
	case strings.Contains(problem, "mapping values are not allowed"):
		return fmt.Errorf("line %d has a key inside a value: check its indentation and its quotes, and that the key above has a colon and a space", at+1)
	}
	return fmt.Errorf("line %d is not valid YAML: %s", at+1, words.Clip(libraryPrefix.ReplaceAllString(problem, ""), 100))
}
