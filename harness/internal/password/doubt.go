package password

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// ambiguousName matches the names whose value may be a secret's name or its file, and a flag with many meanings. It does
	// not match a header, such as X-Auth-Token.
	ambiguousName = lazyregexp.New(`(?i)(secret|(^|[^-]|^--.*)token|^-u)$`)
	// plainName matches the name of an object or a file: words in small letters and digits.
	plainName = lazyregexp.New(`^/?[a-z][a-z\d]+([-_./:]+[a-z\d]+)*/?$`)
	// userBefore matches the text before the second part of a login or an owner. Its group is the user.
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

// commandBefore is before, with the earlier lines that a backslash continues.
func (f file) commandBefore(s span) string {
	start := s.start - len(f.before(s))
	for strings.HasSuffix(f.text[:start], "\\\n") {
		start -= len(f.before(span{start: start - 1})) + 1
	}
	return f.text[start:s.start]
}

// passwordFile matches the name of a file that can only hold a password, unless it is a script.
var passwordFile = lazyregexp.New(`(?i)(pass(word|wd|phrase)|(\b|_|pg)(pass|pwd?))(\.\w+)?$`)

// isOneSecret reports whether all of a file is a secret. A line with a blank may be a command, and plain names or
// several lines may list secrets.
func (f file) isOneSecret() bool {
	text := strings.TrimSpace(f.text)
	name := path.Base(f.path)
	if text == "" || !f.isBare() || strings.ContainsAny(text, " \t") {
		return false
	}
	return passwordFile.MatchString(name) || (secretFile.MatchString(name) && !strings.Contains(text, "\n") && hasSecretWord(text))
}
