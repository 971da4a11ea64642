package words

import (
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// SingleQuote puts a text in single quotes, so that a POSIX shell reads it as one word, whatever it contains.
func SingleQuote(text string) string { return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'" }

// ScriptWord is SingleQuote, but leaves a plain name, path or address as it is.
func ScriptWord(text string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_@./:-"
	if text != "" && strings.Trim(text, plain) == "" {
		return text
	}
	return SingleQuote(text)
}

// Quote quotes a word of a command that people read. A word with unprintable characters is escaped as in Go, which is safe for a
// terminal, but not what a shell reads. Stored commands are matched against the result, so it must not change.
func Quote(word string) string {
	quoted, err := syntax.Quote(word, syntax.LangPOSIX)
	if err != nil { // POSIX has no way to write characters that cannot be printed
		return strconv.Quote(word)
	}
	return quoted
}
