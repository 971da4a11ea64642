package password

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// Each line of output is compared with all prompts, so their number and their length are limited.
const (
	maxPrompts     = 50
	maxPromptParts = 200
)

var (
	// promptSetting captures a value of PS4 in a script or in YAML, in one of three groups.
	promptSetting = lazyregexp.New(`\bPS4(?:=|: )(?:\$?'([^']*)'|\\?"((?:\$\([^()]*\)|[^"])*?)\\?"|([^\s;"']*))`)
	// promptPart matches a character of a prompt, or something that the shell expands: see PROMPTING in bash(1).
	promptPart = lazyregexp.New("\\\\?\\$(?:\\w+|\\{(?:[^{}]|\\{[^{}]*\\})*\\}|\\((?:[^()]|\\([^()]*\\))*\\))|`[^`]*`|\\\\(?:D\\{.*?\\}|\\d{3}|.)|.")
	// colour matches a colour code, as a prompt has it and as it is printed. bash repeats the first character of a prompt.
	colour = lazyregexp.New(`(?:\\e|\\033|\x1b+)\[[\d;]*m|\\[\[\]]|[\x01\x02]`)

	lineNumber    = lazyregexp.New(`^\\?\$\{?LINENO\b`)
	defaultPrompt = lazyregexp.New(`^\++ `)
)

// prompts are the texts that `set -x` may print before a command. The zero value has only the default.
type prompts struct {
	patterns []*lazyregexp.Regexp
}

// learn finds the values of PS4 in a file or a command.
func (p *prompts) learn(text string) {
	if !strings.Contains(text, "PS4") {
		return
	}
	for _, setting := range promptSetting.FindAllStringSubmatch(text, -1) {
		pattern := promptPattern(strings.Join(setting[1:], ""))
		isKnown := slices.ContainsFunc(p.patterns, func(known *lazyregexp.Regexp) bool { return known.String() == pattern })
		if !isKnown && len(p.patterns) < maxPrompts {
			p.patterns = append(p.patterns, lazyregexp.New(pattern))
		}
	}
}

// promptPattern returns a regular expression for a line that begins with a prompt. It captures a command that has values.
func promptPattern(ps4 string) string {
	ps4 = strings.ReplaceAll(colour.ReplaceAllString(ps4, ""), `\n`, "\n")
	ps4 = strings.ToValidUTF8(ps4[strings.LastIndexByte(ps4, '\n')+1:], "")

	var parts []string
	for _, part := range promptPart.FindAllString(ps4, maxPromptParts) {
		switch {
		case lineNumber.MatchString(part):
			parts = append(parts, `\d*`)
		case utf8.RuneCountInString(part) > 1:
			parts = append(parts, `(?:[^\s"].*?)?`)
		case len(parts) == 0:
			parts = append(parts, regexp.QuoteMeta(part)+"+")
		default:
			parts = append(parts, regexp.QuoteMeta(part))
		}
	}
	prompt := "^" + strings.Join(parts, "")
	return prompt + ` *(` + commandWithValues + `)|` + prompt
}

// find reports whether a line without colours begins with a prompt. If a command with values follows it, command is its offset,
// and otherwise -1.
func (p *prompts) find(line string) (command int, hasPrompt bool) {
	if prompt := defaultPrompt.FindString(line); prompt != "" {
		hasPrompt = true
		if hasValues.MatchString(line[len(prompt):]) {
			return len(prompt), true
		}
	}
	for _, pattern := range p.patterns {
		at := pattern.FindStringSubmatchIndex(line)
		if at != nil && at[2] >= 0 {
			return at[2], true
		}
		hasPrompt = hasPrompt || (at != nil && at[1] > 0)
	}
	return -1, hasPrompt
}
