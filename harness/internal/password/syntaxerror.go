package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// quotedSource captures the file, and the text of it that bash quotes in a syntax error or in a warning of a here-document.
	quotedSource = lazyregexp.New(`([^\s:"/]+): (?:eval: )?line \d+: ` +
		`(?:syntax error near unexpected token |warning: here-document .*?\(wanted )?` + "`(?:(?:export )?\\w+=)?(.*\\w.*)'")
	// unfinishedError captures the sourced file in an error of dash that ends before its reason.
	unfinishedError = lazyregexp.New(`: \d+: \S*/([^\s/:]+): [^:]*$`)
)

// maskQuotedSource masks what bash quotes of a sourced file or of an evaluated text that it cannot parse.
func (m *Masker) maskQuotedSource(line string) string {
	if !strings.Contains(line, "`") {
		return line
	}
	var masked strings.Builder
	for message := range strings.SplitAfterSeq(line, `'\n`) { // Ansible quotes all messages in one string, and also in a list
		for element := range strings.SplitAfterSeq(message, `'", "`) {
			masked.WriteString(m.maskQuoteIn(element))
		}
	}
	return masked.String()
}

func (m *Masker) maskQuoteIn(line string) string {
	at := quotedSource.FindStringSubmatchIndex(line)
	if at == nil || line[at[4]:at[5]] == "newline" {
		return line
	}
	file := line[at[2]:at[3]]
	isOfCommand := file == "-c" || shellscan.IsShell(strings.TrimPrefix(file, "-")) // as in ssh and sh -c
	if (isOfCommand || !m.unquoted.use(file).mayBeSourced()) && !m.unquoted.unread[evaluatedText] && !strings.Contains(line, ": eval: ") {
		return line
	}
	return line[:at[4]] + mask + line[at[5]:]
}

// beginsLongWord reports whether dash begins to name a word of several lines. Two stray quotes in a sourced file make such a word
// of the values between them.
func (m *Masker) beginsLongWord(line string) bool {
	if !strings.Contains(line, "/") || namesProblem(line[strings.LastIndexByte(line, ':')+1:]) {
		return false
	}
	parts := unfinishedError.FindStringSubmatch(line)
	return parts != nil && m.unquoted.use(parts[1]).isSource()
}
