package password

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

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
	return len(value) < minLearned || isInOrdinaryWord(value)
}

func isInOrdinaryWord(text string) bool {
	lower := strings.ToLower(text)
	return slices.ContainsFunc(ordinaryWords, func(word string) bool { return strings.Contains(word, lower) })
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
	// filler matches the short words that go with commandWords in a command or in a name.
	filler = lazyregexp.New(`^(sudo|ssh|env|bin|sbin|usr|local|stop|save|yaml|[a-z]?\d{0,2})$`)
	// stem matches the beginnings of commandWords that are words too.
	stem = lazyregexp.New(`^(etcd|kube|member|system)$`)
)

// isCommandPhrase reports whether a value consists of whole commandWords in lower case, as "sudo systemctl", "kube-apiserver"
// and "etcd-1" do.
func isCommandPhrase(value string) bool {
	hasWord := false
	for _, part := range strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune(" -_./", r) }) {
		if filler.MatchString(part) {
			continue
		}
		if !slices.Contains(commandWords, part) && !stem.MatchString(part) {
			return false
		}
		hasWord = true
	}
	return hasWord
}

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
