package password

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

const (
	// secretWord matches a word that suggests a secret.
	secretWord = `(?i:pass(?:word|wd|phrase|code)|(?:\b|_)(?:pass|pwd?|pin|creds?)|secret|token|credentials?)`
	// echo matches a command that prints its argument. Its empty capture group marks the start of the argument.
	echo = `\b(?:echo(?: +-[neE]+)*|printf(?: +\S*%s\S*)?) +()`
	// lastWord matches a value that is not followed by more prose.
	lastWord = `(?:"[^"\n]*"|'[^'\n]*'|[^\s"']+)(?:$|[ \t]+[-|;&>#(\\])`
)

var (
	// doubtful are the rules for contexts that may or may not contain a secret.
	doubtful = []rule{
		// A value after the name of a secret, in a comment, a sentence or a command.
		{nil, none, lazyregexp.New(`([\w-]+)["']?(?: *=>| *:=|:|>| for [\w .@-]+:) *()[^-?+]`)},
		{nil, whole, lazyregexp.New(`(?m)#.*\b(?i:login|account|user(?:name)?):? +\S+ */ *()\S+$`)},
		{nil, none, lazyregexp.New(`(?m)^[^#\n]*\s([a-z]\w*_(?:key|password|secret|token)) +()`)},
		{nil, whole, lazyregexp.New(`(?m)` + secretWord + `(?: is| was) +()` + lastWord)},
		{nil, none, lazyregexp.New(`(?m)^(?:[^#\n]*\s)?([\w-]*(?:` + secretWord + `|[_-]key))[ \t]+()` + lastWord)},
		{nil, whole, lazyregexp.New(`(?m)^[^#\n]*\b(?:login|obscure|unseal|(?i:identified by))[ \t]+()` + lastWord)},
		// The short flags by which programs often take a password.
		{nil, whole, lazyregexp.New(`\s-(?:[pPwK]|[ax]p) +()`)},
		{nil, whole, lazyregexp.New(`["']-(?:[pPwkK]|[ax]p)["'],\s*()`)},
		// Oracle's USER/PASSWORD@DATABASE.
		{nil, whole, lazyregexp.New(`[\s"'=]\w+/()[^\s/@]+@\w+(?:[\s"':/]|$)`)},
		{nil, whole, lazyregexp.New(`\bhtpasswd +-\w*b.* ()\S`)},
		// The input of any program, the answer of expect(1), and the login of ftp(1).
		{nil, whole, lazyregexp.New(echo + `(?:"[^"\s]+"|'[^'\s]+'|[^\s"'|]+) *\|[^|]`)},
		{nil, whole, lazyregexp.New(`<\(` + echo)},
		{nil, whole, lazyregexp.New(echo + `(?:` + quotedValue + `|\S+) *(?:\|.*(?:crypt|gpg|openssl)|(?:>|\|.*tee ).*(?:` + secretWord + `|pass|key|netrc))`)},
		{nil, whole, lazyregexp.New(`(?:<<<|[\s"'{;]send(?: +--)? ) *()["']`)},
		{nil, whole, lazyregexp.New(`(?m)^[ \t]*user +\S+ +()\S+$`)},
		// The URL of a notification service is often its only credential.
		{nil, whole, lazyregexp.New(`\b(?:ntfy\.\w+|hc-ping\.com|https?://\S*hooks?\b\S*)/()`)},
	}
	doubtfulName = lazyregexp.New(`(?i)` + secretWord + `|(^|[_-])(psk|enc|crypt|salt|phrase|unlock|community)([_-]|$)`)
	// ordinary matches values that are not suspect: very short ones, numbers, flags, paths, URLs and those already redacted.
	ordinary = lazyregexp.New(`^(.{0,3}|\s.*|[\d:.]{0,5}|--?[a-z][a-z-]*(=.*)?|/[\w.-]*|\w+://.*|0+)$|` + Redacted)
	// otherFlag matches the -p flag of commands in which it does not take a password.
	otherFlag = lazyregexp.New(`\b(read|mkdir|declare|show)( +-\w+)* +-p +["']?$`)

	// publicData matches random-looking text that is not secret: certificates, public keys and digests.
	publicData = lazyregexp.New(`-----BEGIN (CERTIFICATE|[A-Z ]*PUBLIC KEY( BLOCK)?)-----[\w\s+/=]*|` +
		`\b(ssh-(rsa|ed25519)|ecdsa-sha2-\w+) +AAAA\S+|\bage1[a-z\d]{58}\b|\bsha256:[[:xdigit:]]{64}\b`)
	// notLiteral matches the name of a variable, a format of date, and a replaced secret.
	notLiteral = lazyregexp.New(`\$\{?[A-Za-z_]\w*|\+["']?%[\w%:.-]*|` + Redacted)
	plainWord  = lazyregexp.New(`[^\s"'=,:;()<>{}\[\]|\\` + "`" + `]{8,}`)
	// chosen matches a password as people choose it, such as Winter2024, blue-sky7! or hunter22.
	chosen = lazyregexp.New(`^[^/.]*([A-Z][^/.]*[a-z][^/.]*\d|\d[^/.]*[A-Z][a-z]|[a-z]\d+[a-z]+\d+[a-z]|\d[!#*?]|[a-z][!#][\w!#])[^/.]*$|` +
		`^[a-z_-]*[a-z]{4}([1-9]\d|\d{3,})$`)
)

// suspectLines returns the lines that look secret by their context or their words, or have one of the removed secrets.
func (f file) suspectLines(removed []string) (lines []int) {
	removed = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(removed))), func(secret string) bool {
		return isOrdinary(secret) || isDeepPath(secret)
	})
	_, unsure := f.secrets()
	for _, s := range f.replaceable(unsure) {
		if !strings.Contains(f.value(s), Redacted) && strings.Trim(f.value(s), "0") != "" { // see replacementFor
			lines = append(lines, lineAt(f.text, s.start))
		}
	}
	arguments := f.possibleArguments(slices.Concat(argumentRules, doubtfulArguments))
	possible := search{file: f, arguments: arguments, moreWords: f.match(doubtful...), accepts: mayNameSecret}.all()
	for _, s := range append(possible, f.loginStrings()...) {
		if f.isSuspect(s) {
			lines = append(lines, lineAt(f.text, s.start))
		}
	}
	text := publicData.ReplaceAllStringFunc(f.text, func(public string) string { return strings.Repeat("\n", strings.Count(public, "\n")) })
	allSuspect := f.mayBeAllSecret()
	for i, line := range strings.Split(text, "\n") {
		hasRemoved := slices.ContainsFunc(removed, func(secret string) bool { return strings.Contains(line, secret) })
		if hasRemoved || hasSecretWord(line) || (allSuspect && plainLine.MatchString(line)) {
			lines = append(lines, i+1)
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

// plainLine matches a line that is neither empty nor a comment, and names no path.
var plainLine = lazyregexp.New(`^\s*[^\s#](?:\S|\s+[^\s/])*\s*$`)

// mayBeAllSecret reports whether a data file in which nothing was redacted may be a secret as a whole. That is the case if its
// name suggests a secret, or if it is unstructured and either has a single line or is in a directory whose name suggests
// secrets.
func (f file) mayBeAllSecret() bool {
	if f.language != data || strings.Contains(f.text, Redacted) {
		return false
	}
	text := strings.TrimSpace(f.text)
	isOneLine := len(text) >= minLearned && !strings.Contains(text, "\n") && path.Ext(f.path) != ".json" // programs write JSON on one line
	return secretFile.MatchString(path.Base(f.path)) || (f.isBare() && (isOneLine || secretFile.MatchString(f.path)))
}

func isDoubtfulName(name string) bool {
	return secretName.MatchString(name) || keyName.MatchString(name) || doubtfulName.MatchString(name)
}

// isSuspect reports whether the value of a span could be a secret.
func (f file) isSuspect(s span) bool {
	value := f.value(s)
	before := f.before(s)
	if f.isCode(s) || otherFlag.MatchString(before) || otherColon.MatchString(before) {
		return false
	}
	return f.isLiteral(s) && !ordinary.MatchString(value) && !nameValue.MatchString(value)
}

// hasSecretWord reports whether a line has a random word, or one like a password.
func hasSecretWord(line string) bool {
	line = notLiteral.ReplaceAllString(line, " ")
	return randomLength(line) > 0 || slices.ContainsFunc(plainWord.FindAllString(line, -1), chosen.MatchString)
}

var (
	// run matches a UUID, or a sequence of letters and digits that is long enough to test for randomness.
	run = lazyregexp.New(`[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}|[[:alnum:]]{8,}`)
	// syllable matches a word of a name in camel case, an abbreviation or a number.
	syllable    = lazyregexp.New(`[A-Z]?[a-z]+|[A-Z]+|\d+`)
	hexadecimal = lazyregexp.New(`^[[:xdigit:]-]{12,}$`)
	inBase32    = lazyregexp.New(`^[A-Z2-7]{20,}$`)
	asciiLetter = lazyregexp.New(`[[:alpha:]]`)
	consonants  = lazyregexp.New(`[b-df-hj-np-tv-xz]{5}|[B-DF-HJ-NP-TV-XZ]{5}`)
)

// isRandom reports whether a run of characters looks randomly generated. Names switch between lowercase, uppercase and digits
// about every five characters, and random text about every two. Runs are too short to tell apart by entropy.
func isRandom(run string) bool {
	syllables := len(syllable.FindAllString(run, -1))
	switch {
	case hexadecimal.MatchString(run):
		return asciiLetter.MatchString(run)
	case len(run) < 16:
		return syllables >= 4 && len(run) <= 3*syllables
	}
	return 2*len(run) <= 7*syllables || consonants.MatchString(run) || inBase32.MatchString(run)
}

// randomLength returns the number of characters in the random runs of a text.
func randomLength(text string) (n int) {
	for _, r := range run.FindAllString(text, -1) {
		if isRandom(r) {
			n += len(r)
		}
	}
	return n
}

// LooksRandom reports whether a text has more random characters than the suffix of a generated name, as a token has.
func LooksRandom(text string) bool { return randomLength(text) >= 14 }

// LooksSecret reports whether a word looks like a token or a chosen password, and unlike the name of a variable.
func LooksSecret(word string) bool { return LooksRandom(word) || chosen.MatchString(word) }

// WithoutSuspects removes the words for which an import reports a line, although their context does not show a secret.
func WithoutSuspects(text string) string {
	return plainWord.ReplaceAllStringFunc(text, func(word string) string {
		if hasSecretWord(word) {
			return ""
		}
		return word
	})
}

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
