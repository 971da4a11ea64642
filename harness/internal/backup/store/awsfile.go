package store

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// awsFile has the settings of an AWS file by section and name. A profile's section has the profile's name, and a nested
// setting is named like "s3.endpoint_url".
type awsFile map[string]map[string]string

var (
	sectionLine = lazyregexp.New(`^\[([^\]]+)\]`)
	settingLine = lazyregexp.New(`^([^=:]+?)\s*[=:]\s*(.*)$`)
	quotedValue = lazyregexp.New(`^"([^"]*)"$|^'([^']*)'$`)
	lineComment = lazyregexp.New(`\s+[#;].*`)
)

// parseAWSFile reads a file as botocore's configloader.py does, with Python's RawConfigParser: the case of a setting's name
// does not matter, and a line that is indented more than a setting continues it. Its errors quote no
// line, because that may hold a secret.
func parseAWSFile(text string) (awsFile, error) {
	file := awsFile{}
	var section map[string]string
	var name string // the most recent setting in the section
	var nameIndent int
	for i, raw := range strings.Split(strings.TrimPrefix(text, "\ufeff"), "\n") {
		line := strings.TrimSpace(raw)
		indent := strings.IndexFunc(raw, func(r rune) bool { return !unicode.IsSpace(r) })
		header := sectionLine.FindStringSubmatch(line)
		setting := settingLine.FindStringSubmatch(line)
		continues := name != "" && indent > nameIndent
		switch {
		case line == "" || line[0] == '#' || line[0] == ';':
		case continues && section[name] != "":
			section[name] += "\n" + line
		case continues && setting != nil:
			section[name+"."+setting[1]] = lineComment.ReplaceAllString(setting[2], "")
		case header != nil:
			section = file.section(header[1])
			name = ""
		case setting != nil && section != nil:
			name = strings.ToLower(setting[1])
			nameIndent = indent
			section[name] = valueOf(name, setting[2])
		default:
			return nil, fmt.Errorf("line %d is neither a section header nor a setting within a section", i+1)
		}
	}
	return file, nil
}

// valueOf returns a setting's value. Unlike botocore, it allows quotes around a value and a comment behind it, as minio-go
// does. No comment may follow a secret key or a command, because they may contain " #".
func valueOf(name, text string) string {
	if name == "credential_process" {
		return text
	}
	if name != "aws_secret_access_key" {
		text = lineComment.ReplaceAllString(text, "")
	}
	return quotedValue.ReplaceAllString(text, "$1$2")
}

// section returns the settings below a header, and adds them if they are new. A name with spaces is quoted: [profile "a b"].
func (f awsFile) section(header string) map[string]string {
	if parts, ok := splitWords(header); ok && len(parts) == 2 {
		header = cmp.Or(map[string]string{"profile": parts[1], "services": "services " + parts[1]}[parts[0]], header)
	}
	if f[header] == nil {
		f[header] = map[string]string{}
	}
	return f[header]
}

// splitWords splits a text as Python's shlex.split does: with a shell's quotes and backslashes, but without expansions and
// comments. ok is false if a quote is not closed.
func splitWords(text string) (words []string, ok bool) {
	var word []rune // nil between words
	var quote rune
	var escaped bool
	for _, r := range text {
		switch {
		case escaped && quote == '"' && r != '"' && r != '\\':
			word = append(word, '\\', r)
			escaped = false
		case escaped:
			word = append(word, r)
			escaped = false
		case r == '\\' && quote != '\'':
			escaped = true
		case quote != 0 && r == quote:
			quote = 0
		case quote == 0 && (r == '"' || r == '\''):
			word = append([]rune{}, word...)
			quote = r
		case quote != 0 || !unicode.IsSpace(r):
			word = append(word, r)
		case word != nil:
			words = append(words, string(word))
			word = nil
		}
	}
	if word != nil {
		words = append(words, string(word))
	}
	return words, quote == 0 && !escaped
}
