package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Redacted replaces a secret in a file. Unlike "***", it has no special meaning in a shell or in YAML.
const Redacted = "REDACTED"

// Redaction is the result of Redact. Line numbers start at 1.
type Redaction struct {
	Text     string
	Replaced []int // the lines that had a secret
	Suspect  []int // the lines that still look secret
}

var (
	secretFile = lazyregexp.New(`(?i)pass|secret|token|cred|\b(pwd?|key)\b`)
	// structured matches a file with settings, with a command that names a path, or with a certificate.
	structured = lazyregexp.New(`(?m)^\s*(export +)?["\w-]+( *= *[^=\s]|: )| /\w+/|^-----BEGIN CERT`)
)

// Redact removes passwords and tokens from text, the content of the file at path. Unlike Mask, it leaves variables, paths and
// code alone. It reports uncertain lines as Suspect. If the file's name suggests a secret, its entire content may be replaced.
func Redact(path, text string) Redaction {
	f := newFile(path, text)
	if f.isOneSecret() {
		return Redaction{Text: Redacted + "\n", Replaced: []int{1}}
	}
	sure, _ := f.secrets()
	spans := f.replaceable(sure)
	slices.SortFunc(spans, func(a, b span) int { return a.start - b.start })
	var (
		r       Redaction
		removed []string
		out     strings.Builder
		done    int
	)
	for i, s := range spans {
		if i == 0 || s.start > done {
			out.WriteString(text[done:s.start] + f.replacementFor(s))
			r.Replaced = append(r.Replaced, lineAt(out.String(), out.Len()))
		}
		removed = append(removed, f.value(s))
		done = max(done, s.end)
	}
	r.Text = out.String() + text[done:]
	r.Replaced = slices.Compact(r.Replaced)
	r.Suspect = newFile(path, r.Text).suspectLines(removed)
	return r
}

func lineAt(text string, offset int) int { return 1 + strings.Count(text[:offset], "\n") }

var (
	hexKey = lazyregexp.New(`^([[:xdigit:]]{16}){2,4}$`)
	// obscured matches a line of rclone.conf with the output of `rclone obscure`.
	obscured = lazyregexp.New(`^pass(word2?)? = [\w-]{22,}$`)
)

// replacementFor returns the placeholder for a secret. This is Redacted, except for two programs that would reject it:
// `openssl enc -K` accepts only hexadecimal digits, and rclone needs at least 16 bytes in base64.
func (f file) replacementFor(s span) string {
	switch value := f.value(s); {
	case hexKey.MatchString(value) && strings.Contains(f.text, " -K "):
		return strings.Repeat("0", len(value))
	case obscured.MatchString(f.before(s)+value) && strings.Contains(f.text, "\ntype = "):
		return strings.Repeat(Redacted, 3)
	}
	return Redacted
}

// SecretLines returns the numbers of the lines that Redact would change or report as suspect, in order. text is the content
// of the file at path.
func SecretLines(path, text string) []int {
	f := newFile(path, text)
	if f.isOneSecret() && strings.TrimSpace(text) != Redacted {
		return []int{1}
	}

	var lines []int
	var found []string
	sure, _ := f.secrets()
	for _, s := range f.replaceable(sure) {
		if f.value(s) != f.replacementFor(s) {
			lines = append(lines, lineAt(text, s.start))
			found = append(found, f.value(s))
		}
	}
	lines = append(lines, f.suspectLines(found)...)
	slices.Sort(lines)
	return slices.Compact(lines)
}
