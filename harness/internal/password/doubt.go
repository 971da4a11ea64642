package password

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// ambiguousName matches names whose value may be a secret, or merely the name or path of one. It also matches the flag -u,
	// which has many meanings. It does not match HTTP headers such as X-Auth-Token.
	ambiguousName = lazyregexp.New(`(?i)(secret|(^|[^-]|^--.*)token|^-u)$`)
	// plainName matches the name of an object or a file: words of lowercase letters and digits.
	plainName = lazyregexp.New(`^/?[a-z][a-z\d]+([-_./:]+[a-z\d]+)*/?$`)
	// userBefore matches the "USER:" of USER:PASSWORD or USER:GROUP, and captures the user.
	userBefore = lazyregexp.New(`([\w.-]+)["']?:["']?$`)
)

// isPlainName reports whether a value looks like a name, and unlike a generated or a chosen password.
func isPlainName(value string) bool {
	value = placeholder.ReplaceAllString(value, "name")
	return plainName.MatchString(value) && randomLength(value) == 0 && (strings.ContainsAny(value, "-_./") || !chosen.MatchString(value))
}

// mayBeFile reports whether a value looks like the path of a file.
func mayBeFile(value string) bool {
	endings := []string{".txt", ".env", ".gpg", ".enc", ".json", ".yaml", ".yml"}
	return isPlainName(value) && (path.IsAbs(value) || slices.Contains(endings, path.Ext(value)))
}

// mayBeOwner reports whether a span may be the group of USER:GROUP, or a part of a user of Kubernetes such as system:admin.
func (f file) mayBeOwner(s span) bool {
	user := userBefore.FindStringSubmatch(f.before(s))
	if user == nil || strings.HasPrefix(f.text[s.end:], "@") {
		return false
	}
	if command := strings.ToLower(f.commandBefore(s)); strings.Contains(command, "etcdctl") || strings.Contains(command, "curl") {
		return false
	}
	return user[1] == "system" || slices.Contains([]string{user[1], "root", "etcd", "wheel", "users", "nobody", "nogroup"}, f.value(s))
}

// commandBefore is like file.before, but includes earlier lines that end in a backslash.
func (f file) commandBefore(s span) string {
	start := s.start - len(f.before(s))
	for strings.HasSuffix(f.text[:start], "\\\n") {
		start -= len(f.before(span{start: start - 1})) + 1
	}
	return f.text[start:s.start]
}

// passwordFile matches the name of a file that can only hold a password, unless it is a script.
var passwordFile = lazyregexp.New(`(?i)(pass(word|wd|phrase)|(\b|_|pg)(pass|pwd?))(\.\w+)?$`)

// isOneSecret reports whether a file's entire content is a secret. Text with spaces does not count, because it may be a
// command. Unless the file is named like a password file, neither do plain names or multiple lines, which may only list the
// names of secrets.
func (f file) isOneSecret() bool {
	text := strings.TrimSpace(f.text)
	name := path.Base(f.path)
	if text == "" || !f.isBare() || strings.ContainsAny(text, " \t") {
		return false
	}
	return passwordFile.MatchString(name) || (secretFile.MatchString(name) && !strings.Contains(text, "\n") && hasSecretWord(text))
}
