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
	promptSetting = lazyregexp.New(`\bPS4(?:=|: |\s+value: )(?:\$?'([^']*)'|\\?"((?:\$\([^()]*\)|[^"])*?)\\?"|([^\s;"']*))`)
	// promptPart matches a character of a prompt, or something that the shell expands: see PROMPTING in bash(1).
	promptPart = lazyregexp.New("\\\\?\\$(?:\\w+|\\{(?:[^{}]|\\{[^{}]*\\})*\\}|\\((?:[^()]|\\([^()]*\\))*\\))|`[^`]*`|\\\\(?:D\\{.*?\\}|\\d{3}|.)|.")
	// colour matches a colour code, as a prompt has it and as it is printed. bash repeats its first character.
	colour = lazyregexp.New(`(?:\\e|\\033|\x1b+)\[[\d;]*m|\\[\[\]]|[\x01\x02]`)

	lineNumber    = lazyregexp.New(`^\\?\$\{?LINENO\b`)
	timeOfDay     = lazyregexp.New(`^\\[dDtTA@]|\bdate\b|EPOCH|%\(`)
	optionalText  = lazyregexp.New(`^\\?\$\{\w+(?:\[\d\])?:?\+(.*)\}$`)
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
		ps4 := strings.Join(setting[1:], "")
		if strings.Contains(ps4, "$") && promptPart.FindString(ps4) == ps4 { // it restores or passes on another value
			continue
		}
		pattern := linePattern(ps4)
		isKnown := slices.ContainsFunc(p.patterns, func(known *lazyregexp.Regexp) bool { return known.String() == pattern })
		if !isKnown && len(p.patterns) < maxPrompts {
			p.patterns = append(p.patterns, lazyregexp.New(pattern))
		}
	}
}

// linePattern returns a regular expression for a line that begins with a prompt. It captures a command that has values.
func linePattern(ps4 string) string {
	ps4 = strings.ReplaceAll(colour.ReplaceAllString(ps4, ""), `\n`, "\n")
	ps4 = strings.ToValidUTF8(ps4[strings.LastIndexByte(ps4, '\n')+1:], "")
	parts := promptPart.FindAllString(ps4, maxPromptParts)

	prompt := "^"
	for i, part := range parts {
		prompt += partPattern(part)
		if i == 0 && utf8.RuneCountInString(part) == 1 { // bash repeats it in a sourced file
			prompt += "+"
		}
	}
	return prompt + ` *(` + commandWithValues + `)|` + prompt
}

// partPattern returns a regular expression for what the shell prints for a promptPart.
func partPattern(part string) string {
	switch optional := optionalText.FindStringSubmatch(part); {
	case utf8.RuneCountInString(part) == 1:
		return regexp.QuoteMeta(part)
	case optional != nil:
		var pattern strings.Builder
		for _, inner := range promptPart.FindAllString(optional[1], maxPromptParts) {
			pattern.WriteString(partPattern(inner))
		}
		return "(?:" + pattern.String() + ")?"
	case lineNumber.MatchString(part):
		return `\d*`
	case timeOfDay.MatchString(part):
		return `[\w ,]{0,12}?\d\d[\d:./-][\w:. /+-]{0,24}?`
	}
	return `(?:[^\s=]*?|[./][^=]*?)` // a word, or a path with blanks
}

// find reports whether a line without colours begins with a prompt. If a command with values follows it, offset is where that
// begins, and otherwise -1.
func (p *prompts) find(line string) (offset int, hasPrompt bool) {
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
