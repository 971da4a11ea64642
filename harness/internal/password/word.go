package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// argQuote delimits each argument when an argument list is joined into one string. No argument can contain it.
const argQuote = "\x00"

const (
	quotes     = `\"'` + argQuote // includes the backslash, which escapes quotes in a nested script
	wordEnds   = " \t\r\n;&|<>)"
	quotedEnds = wordEnds + ",]}" // after a closing quote, as in a list
)

// takesAssignment matches the end of a command whose next argument is one assignment, even if that has spaces.
var takesAssignment = lazyregexp.New(`(\b(export|env|local|readonly|declare)|--set)[\s\x00]+$`)

// quoteBefore returns the quote that opens the word NAME=VALUE, given the text before it. It returns "" if the quote may
// open a whole script, as in sh -c 'NAME=VALUE etcdctl'.
func quoteBefore(before, name string) string {
	at := len(before) - 1
	if at < 0 || !strings.Contains(quotes[1:], before[at:]) {
		return ""
	}
	if strings.HasPrefix(name, "-") || takesAssignment.MatchString(before[max(0, at-20):at]) {
		return closing(before[max(0, at-1):])
	}
	return ""
}

// closing returns the quote that closes a sequence of opening quotes. This is the last quote of the sequence, with its
// backslash if it is an escaped double quote.
func closing(run string) string {
	if strings.HasSuffix(run, `\"`) {
		return `\"`
	}
	return run[len(run)-1:]
}

// word returns the bounds of the rest of the word at an offset, without surrounding quotes. open is the quote that is open at
// that offset, if any. A word never extends past an argQuote, and spans several lines only if it is delimited by argQuote.
func word(text string, at int, open string) (start, end int) {
	if open == "" && strings.HasPrefix(text[at:], argQuote) {
		if at > 0 && text[at-1] != ' ' { // this argQuote ends an argument
			return at, at
		}
		at++
		open = argQuote
	}
	if open == argQuote {
		arg, _, _ := strings.Cut(text[at:], argQuote)
		return at, at + len(arg)
	}
	line := text[at:]
	if i := strings.IndexAny(line, "\n"+argQuote); i >= 0 {
		line = line[:i]
	}
	line = line[:wordLength(line, open)]
	trimmed := strings.TrimLeft(line, quotes)
	start = at + len(line) - len(trimmed)
	return start, start + len(strings.TrimRight(trimmed, quotes))
}

// brackets enclose parts of a word that may have spaces.
var brackets = [][2]string{{"$(", ")"}, {"${", "}"}, {"{{", "}}"}, {"`", "`"}}

// wordLength returns the length of the first word of a line.
func wordLength(line, open string) (n int) {
	for n < len(line) {
		rest := line[n:]
		run := rest[:len(rest)-len(strings.TrimLeft(rest, quotes))]
		switch {
		case open != "" && strings.HasPrefix(rest, open):
			n += len(open)
			open = ""
			if n == len(line) || strings.Contains(quotedEnds, line[n:n+1]) {
				return n
			}
		case open == `"` && rest[0] == '\\', open == "" && run == `\`:
			n += 2
		case open != "":
			n++
		case run != "":
			// The quote may close a script that began before the word.
			ends := len(run) == len(rest) || strings.Contains(quotedEnds, rest[len(run):len(run)+1])
			if ends && (n > 0 || run == `""` || run == `''`) {
				return n
			}
			n += len(run)
			if !strings.HasSuffix(run, `\`) {
				open = closing(run)
			}
		case strings.Contains(wordEnds, rest[:1]):
			return n
		default:
			n += bracketed(rest)
		}
	}
	return len(line)
}

// bracketed returns the length of the bracketed part at the beginning of a text, or 1 if there is none.
func bracketed(text string) int {
	for _, pair := range brackets {
		if inside, ok := strings.CutPrefix(text, pair[0]); ok {
			if i := strings.Index(inside, pair[1]); i >= 0 {
				return len(pair[0]) + i + len(pair[1])
			}
		}
	}
	return 1
}
