package shellscan

import (
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// WithoutComments returns a script with spaces in the place of its comments. Text that is not a script is returned unchanged.
func WithoutComments(text string) string {
	file, err := syntax.NewParser(syntax.KeepComments(true)).Parse(strings.NewReader(text), "")
	if err != nil {
		return text
	}
	code := []byte(text)
	for node := range syntax.Preorder(file) {
		if comment, ok := node.(*syntax.Comment); ok {
			end := min(int(comment.End().Offset()), len(code))
			for at := int(comment.Pos().Offset()); at < end && code[at] != '\n'; at++ {
				code[at] = ' '
			}
		}
	}
	return string(code)
}
