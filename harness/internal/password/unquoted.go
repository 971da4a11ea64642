package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// envFile matches names such as .env, .env-prod and prod.env.
	envFile = lazyregexp.New(`\.env(?:[.-][\w.-]+)?$`)
	// onlySettings matches a file whose lines are all assignments or comments.
	onlySettings = lazyregexp.New(`^(?:[ \t]*(?:(?:#|(?:export )?\w+=).*)?(?:\n|$))*$`)
	// envLine captures a name, and its value up to a comment.
	envLine = lazyregexp.New(`(?m)^[ \t]*(?:export )?(\w+)=(.*?)(?:[ \t]#.*)?$`)
	// writtenForShell matches a value with flags or with the syntax of a shell, so that its words mean what the shell makes of them.
	writtenForShell = lazyregexp.New("^--|^\\(|'|`|\\$[({]")
	// afterSeparator captures each word that follows a blank or an operator.
	afterSeparator = lazyregexp.New(`[\s;&|<>]([^\s;&|<>]+)`)
	afterDollar    = lazyregexp.New(`\$(\w+)`)
)

// learnUnquotedValues remembers the parts of a value that a shell takes for a command, a file or a variable, and names in an error.
// A file for Docker Compose needs no quotes. In a script, such words are meant as they are read.
func (m *Masker) learnUnquotedValues(f file) {
	hasSettings := envFile.MatchString(f.path) || (f.path != "" && onlySettings.MatchString(f.text)) // an argument has no path
	if !hasSettings {
		return
	}
	for _, parts := range envLine.FindAllStringSubmatch(f.text, -1) {
		name, value := parts[1], parts[2]
		if writtenForShell.MatchString(value) {
			continue
		}
		if !strings.Contains(value, `"`) {
			m.learnLaterWords(value)
		}
		if m.kindOf(name) == whole || meaningOf(name).isSecret {
			m.learnWordsAfterDollar(strings.Trim(value, `"`))
		}
	}
}

// learnLaterWords remembers the words of a value after the first, unless they are a known command or more assignments.
func (m *Masker) learnLaterWords(value string) {
	var words []string
	for _, word := range afterSeparator.FindAllStringSubmatch(value, -1) {
		words = append(words, word[1])
	}
	if isKnownProgram(words) {
		return
	}
	for _, word := range words {
		if !allowlist.IsUsual(word) && !plainSetting.MatchString(word) && !strings.HasPrefix(word, "--") {
			m.learnLiteral(word)
		}
	}
}

// learnWordsAfterDollar remembers the words of a password that look like variables. One at its start usually is a variable.
func (m *Masker) learnWordsAfterDollar(password string) {
	for _, at := range afterDollar.FindAllStringSubmatchIndex(password, -1) {
		if word := password[at[2]:at[3]]; at[0] > 0 || LooksSecret(word) {
			m.learnLiteral(word)
		}
	}
}
