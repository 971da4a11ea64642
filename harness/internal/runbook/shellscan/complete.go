package shellscan

import (
	"errors"
	"fmt"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// Incomplete reports whether a shell would ask for another line.
func Incomplete(text string) bool {
	_, err := Parse("", text)
	_, isOpen := errors.AsType[openDocumentError](err)
	return isOpen || syntax.IsIncomplete(err) || strings.HasSuffix(text, "\\\n")
}

// openDocumentError is a here-document that lacks its last line.
type openDocumentError struct {
	at        string // [NAME:]LINE:COLUMN
	delimiter string
}

func (e openDocumentError) Error() string {
	return fmt.Sprintf("%s: unclosed here-document %#q", e.at, e.delimiter)
}

// checkDocuments returns an error for the first here-document below root that runs to the end of the text. The parser accepts
// that, as a shell does at the end of a file. But our texts are often only the first lines of a command.
func checkDocuments(name, text string, root syntax.Node) (err error) {
	if !strings.Contains(text, "<<") {
		return nil
	}
	syntax.Walk(root, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.CmdSubst:
			return !n.Backquotes // the closing quote ends its documents
		case *syntax.Redirect:
			if err == nil && (n.Op == syntax.Hdoc || n.Op == syntax.DashHdoc) && !n.ClosePos.IsValid() {
				err = openDocumentError{at: strings.TrimPrefix(name+":"+n.Pos().String(), ":"), delimiter: source{text: text}.word(n.Word)}
			}
		}
		return err == nil
	})
	return err
}
