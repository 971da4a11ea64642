package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// Redacted replaces a secret in a file. Unlike the mask, it is a plain word in a shell and in YAML.
const Redacted = "REDACTED"

// quotedValue is a value in quotes, which may have several lines.
const quotedValue = `"(?:\\.|[^"\\])*"|'[^']*'`

var (
	anyName = lazyregexp.New(`[\w-]+`)
	// secretName matches further names of secrets, unless publicName does.
	secretName = lazyregexp.New(`^KEY$|(?i)(token|(\w[_-]|api|access|secret)key|access.key.id|dsn|connection.string)$|webhook(_url)?$|(password|secret|token)_`)
	publicName = lazyregexp.New(`(?i)cluster.?token$|^(etcd_|-*)auth.token$|[_-](file|path|dir|ttl|name)$`)
	// publicValue matches the values that only look like secrets: switches, and the names of files.
	publicValue = lazyregexp.New(`^((?i:true|false|yes|no)|\{\}?|[|>][+-]?|(/[a-z._-]+|\$\w+|%\w)/[\w./%@${}-]*|\S+\.(pem|key|crt))?$`)
	// substituted matches a value that a shell or systemd takes from elsewhere.
	substituted = lazyregexp.New("^\\\\?(\\$(\\w+$|[({])|`)")

	// settings match the values that may have spaces. Their groups are the name and the value.
	settings = []*lazyregexp.Regexp{
		lazyregexp.New(`(?m)^[ \t#]*(?:export +)?(\w+)=(` + quotedValue + `)`),
		lazyregexp.New(`(?m)(?:^Environment=|" +)"(\w+)=([^"\n]*)`),
		lazyregexp.New(`\bname"?: *["']?(\w+)["']?,?\s+"?value"?: *(` + quotedValue + `|[|>][+-]?\n.*|[^\n}]*)`), // of a container
	}
	// lineSetting is like settings, for files other than scripts. There a value ends with its line.
	lineSetting = lazyregexp.New(`(?m)^[ \t#]*(\w[\w-]*)(?:=|: +)([|>][+-]?\n.*|[^"'\n](?:\\\n|.)*)`)
	// opensslKey matches a key or a password among the arguments of openssl-enc(1).
	opensslKey = lazyregexp.New(`\bopenssl (?:\\\n|[^|;\n])*? -(?:[kK] +["']?|pass +["']?pass:)([^\s"']+)`)
	yamlBlock  = lazyregexp.New(`^[|>][+-]?\n *`)
)

// Redact returns the text of a file without its passwords and tokens, and the numbers of the changed lines. Unlike Mask,
// it leaves variables and paths alone, because the file must still work.
func Redact(text string) (_ string, lines []int) {
	spans := slices.DeleteFunc(findSecrets(text), func(s span) bool {
		value, literal := text[s.start:s.end], strings.HasSuffix(text[:s.start], "='")
		return s.kind != whole || publicValue.MatchString(value) || substituted.MatchString(value) && !literal
	})
	slices.SortFunc(spans, func(a, b span) int { return a.start - b.start })
	var redacted strings.Builder
	done := 0
	for i, s := range spans {
		if i == 0 || s.start > done {
			redacted.WriteString(text[done:s.start] + Redacted)
			lines = append(lines, 1+strings.Count(redacted.String(), "\n"))
		}
		done = max(done, s.end)
	}
	return redacted.String() + text[done:], slices.Compact(lines)
}

// findSecrets is find for a whole file.
func findSecrets(text string) []span {
	var m Masker
	for _, name := range anyName.FindAllString(text, -1) {
		if secretName.MatchString(name) && !publicName.MatchString(name) {
			m.learnVariable(name, whole)
		}
	}
	m.learn(text)
	spans, patterns := find(text, m.variables), settings
	for _, match := range opensslKey.FindAllStringSubmatchIndex(text, -1) {
		spans = append(spans, span{match[2], match[3], whole})
	}
	if !strings.HasPrefix(text, "#!") {
		patterns = append(slices.Clone(patterns), lineSetting)
	}
	for _, pattern := range patterns {
		for _, match := range pattern.FindAllStringSubmatchIndex(text, -1) {
			name, value := text[match[2]:match[3]], text[match[4]:match[5]]
			value = strings.TrimLeft(yamlBlock.ReplaceAllString(value, ""), `"'`)
			k := max(kindOf(name), m.variables[name])
			if user := loginStart.FindString(value); k == login && user != "" && !strings.HasPrefix(value, "${") && !strings.HasPrefix(value, user+"//") {
				k, value = whole, value[len(user):]
			}
			start := match[5] - len(value)
			spans = append(spans, span{start, start + len(strings.TrimRight(value, "\"' \r")), k})
		}
	}
	return spans
}
