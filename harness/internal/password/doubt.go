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

// minLearned is a length in bytes. A shorter password, such as "root" or "etcd", is an ordinary word elsewhere.
const minLearned = 6

// ordinaryWords are the words of at least minLearned bytes that firedrill looks for in commands and messages when it evaluates
// a drill. They are never masked globally. If the password "restore" were masked everywhere, no step would appear to restore a
// snapshot, and the verdict could change. Masking would not hide such a password either, because the context gives the word
// away.
var ordinaryWords = slices.Concat(commandWords, messageWords)

var commandWords = strings.Fields(`
	ansible apiserver containerd crictl docker etcdctl etcdutl firedrill iptables journalctl kubeadm kubectl kubelet kubernetes
	python rclone sha256sum sha512sum systemctl systemd

	assert backup cluster compose container defrag delete disable enable endpoint export members promote reboot
	remove restart restore return service snapshot status timeout update version
`)

var messageWords = strings.Fields(`
	action authentication cannot command compacted connection couldn't deadline defined denied directory disaster exceeded
	execute failed installed invalid loaded localhost module package password permission permitted profile prompt provided quorum
	recovered redacted refused request required resolve response terminal unable unbound unhealthy unknown variable waiting
`)

// isOrdinary reports whether a password also occurs in ordinary words, so that it can be masked only where its context
// shows that it is a password.
func isOrdinary(value string) bool {
	lower := strings.ToLower(value)
	return len(value) < minLearned || slices.ContainsFunc(ordinaryWords, func(word string) bool { return strings.Contains(word, lower) })
}

// affectsEvaluation reports whether a value may be something that firedrill looks for in commands when it evaluates a drill: an ordinary
// word, a path, or a systemd unit.
func affectsEvaluation(value string) bool {
	isPath := path.IsAbs(value) && isPlainName(value)
	isUnit := unitName.MatchString(value) && randomLength(value) == 0
	return isOrdinary(value) || isPath || isUnit
}

var (
	unitName = lazyregexp.New(`^[a-z][a-z0-9@_.-]*\.(service|socket|timer|target)$`)
	// commandPhrase matches a value of commandWords and the short words that go with them, such as "sudo systemctl" or "etcd-1".
	commandPhrase = lazyregexp.New(`^([ _./-]*\b(etcd|kube|member|system|sudo|ssh|env|s?bin|usr|local|stop|save|yaml|` +
		strings.Join(commandWords, "|") + `)([_-][a-z]?\d{1,2})?\b)+$`)
)

func isDeepPath(value string) bool { return path.IsAbs(value) && strings.Count(value, "/") > 1 }

var (
	// messageStart matches the first word of messages that look like a setting, such as "password is required".
	messageStart = lazyregexp.New(`^\s*(password|token:)[ \t]+$`)
	// settingStart matches the text before the value of a setting that has a line of its own.
	settingStart = lazyregexp.New(`^[\s#]*\w[\w-]*( *[:=])? +$`)
	// lowerWords matches the beginning of a sentence or a passphrase.
	lowerWords = lazyregexp.New(`^[a-z]+ [a-z]`)
)

// isInMessage reports whether a span is a word of a message about a secret.
func (f file) isInMessage(s span) bool {
	return messageStart.MatchString(f.before(s)) && (f.isFirstOfWords(s) || slices.Contains(messageWords, f.value(s)))
}

// isFirstOfWords reports whether a span has only the first of several plain words that follow a name.
func (f file) isFirstOfWords(s span) bool {
	withNext := f.text[s.start:min(len(f.text), s.end+len(" a"))]
	return !strings.Contains(f.value(s), " ") && lowerWords.MatchString(withNext) && settingStart.MatchString(f.before(s))
}
