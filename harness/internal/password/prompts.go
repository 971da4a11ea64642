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
	maxPrompts = 50
	maxPrompt  = 500 // bytes
)

// settingValue captures a value without its quotes, in one of three groups.
const settingValue = `(?:\$?'([^']*)'|\\?"((?:\$\([^()]*\)|[^"])*?)\\?"|(\$\([^()]*\)|[^\s;"']*))`

var (
	// promptSetting captures a value of PS4 in a script or in YAML.
	promptSetting    = lazyregexp.New(`\bPS4(?:=|: |\s+value: )` + settingValue)
	variableInPrompt = lazyregexp.New(`\$\w+|\$\{\w+\}`)
	// promptPart matches a character of a prompt, or something that the shell expands: see PROMPTING in bash(1).
	promptPart = lazyregexp.New("\\\\?\\$(?:\\w+|[$?#!]|\\{(?:[^{}]|\\{[^{}]*\\})*\\}|\\((?:[^()]|\\([^()]*\\))*\\))|`[^`]*`|\\\\(?:D\\{.*?\\}|\\d{3}|.)|.")
	// colour matches a colour code, as a prompt has it and as it is printed. bash repeats its first character.
	colour = lazyregexp.New(`(?:\\e|\\033|\x1b+)\[[\d;]*m|\\[\[\]]|[\x01\x02]`)

	lineNumber   = lazyregexp.New(`^\\?\$\{?LINENO\b`)
	timeOfDay    = lazyregexp.New(`^\\[dDtTA@]|\bdate\b|EPOCH|%\(`)
	optionalText = lazyregexp.New(`^\\?\$\{\w+(?:\[\d\])?:?\+(.*)\}$`)
	// shellVariable matches the other escapes, the variables that the shell or the login sets, and the name of a file.
	shellVariable = lazyregexp.New(`^\\[^$]|^\\?\$\{?(?:[0$?#!]|BASH|FUNCNAME|HOSTNAME|USER|SECONDS|SHLVL)|^\\?\$\(basename `)
	// formerPrompt matches a value that restores or passes on another one.
	formerPrompt = lazyregexp.New(`(?i)^\\?\$\{?(?:\w*ps4|old|saved)\w*(?::?-[^}]*)?\}?$`)

	// afterDefaultPrompt captures a command that has values. A program such as pdsh or journalctl may put text before the prompt.
	afterDefaultPrompt = lazyregexp.New(`\+ (` + commandWithValues + `)`)
)

// prompts has a pattern for each text that `set -x` may print before a command, except for the default. Each matches a line with
// that prompt and a command that has values, and captures the command.
type prompts []*lazyregexp.Regexp

// learn finds the values of PS4 in a file or a command.
func (p *prompts) learn(text string) {
	if !strings.Contains(text, "PS4") {
		return
	}
	for _, setting := range promptSetting.FindAllStringSubmatch(text, maxPrompts) {
		ps4 := strings.Join(setting[1:], "")
		ps4 = ps4[:min(len(ps4), maxPrompt)]
		if !hasFixedText(ps4) { // otherwise a variable may have any value
			ps4 = withVariablesOf(text, ps4)
		}
		if formerPrompt.MatchString(ps4) {
			continue
		}
		pattern := patternOf(ps4[:min(len(ps4), maxPrompt)])
		isKnown := slices.ContainsFunc(*p, func(known *lazyregexp.Regexp) bool { return known.String() == pattern.String() })
		if !isKnown && len(*p) < maxPrompts {
			*p = append(*p, pattern)
		}
	}
}

// withVariablesOf replaces each variable in a prompt that a script assigns only once, and not from a command.
func withVariablesOf(script, ps4 string) string {
	return variableInPrompt.ReplaceAllStringFunc(ps4, func(variable string) string {
		name := strings.Trim(variable, "${}")
		values := lazyregexp.New(`(?:^|[\s;])`+name+`=`+settingValue).FindAllStringSubmatch(script, 2)
		if name == "PS4" || len(values) != 1 {
			return variable
		}
		value := strings.Join(values[0][1:], "")
		if strings.Contains(value, "$(") || strings.Contains(value, "`") {
			return variable
		}
		return value
	})
}

// partsOf returns each promptPart on the last line of a prompt.
func partsOf(ps4 string) []string {
	ps4 = strings.ReplaceAll(colour.ReplaceAllString(ps4, ""), `\n`, "\n")
	ps4 = strings.ToValidUTF8(ps4[strings.LastIndexByte(ps4, '\n')+1:], "")
	return promptPart.FindAllString(ps4, -1)
}

// hasFixedText reports whether a prompt has a part that an ordinary line is unlikely to match.
func hasFixedText(ps4 string) bool {
	return slices.ContainsFunc(partsOf(ps4), func(part string) bool { return part != " " && partPattern(part) != anyText })
}

func patternOf(ps4 string) *lazyregexp.Regexp {
	parts := partsOf(ps4)
	var prompt strings.Builder
	prompt.WriteString("^")
	for i, part := range parts {
		pattern := partPattern(part)
		switch {
		case i == 0 && utf8.RuneCountInString(part) == 1: // bash repeats it in a sourced file
			pattern = `\x{FFFD}*` + pattern + "+" // in the C locale, only its first byte
		case i == len(parts)-1 && pattern == anyText: // it must not end within a word
			pattern = `(?:` + anyText + ` )??`
		}
		prompt.WriteString(pattern)
	}
	return lazyregexp.New(prompt.String() + ` *(` + commandWithValues + `)`)
}

// What the shell prints for a part of a prompt.
const (
	anyText    = `[^=]*?`
	wordOrPath = `(?:[^\s=]*?|[./][^=:]*?)`
	dateText   = `(?:[\d:./,+_ TZ-]|[A-Z]+[a-z]{2}\b|[AP]M|UTC|[A-Z]{2,3}T\b|[A-Z]{3,4} \d{4})*?`
)

// partPattern returns a regular expression for what the shell prints for a promptPart.
func partPattern(part string) string {
	switch optional := optionalText.FindStringSubmatch(part); {
	case utf8.RuneCountInString(part) == 1:
		return regexp.QuoteMeta(part)
	case optional != nil:
		var pattern strings.Builder
		for _, inner := range promptPart.FindAllString(optional[1], -1) {
			pattern.WriteString(partPattern(inner))
		}
		return "(?:" + pattern.String() + ")?"
	case lineNumber.MatchString(part):
		return `\d*`
	case timeOfDay.MatchString(part): // dash prints \t as it is
		return `(?:` + dateText + `\d` + dateText + `|` + regexp.QuoteMeta(part) + `)`
	case shellVariable.MatchString(part):
		return wordOrPath
	}
	return anyText
}

// find returns where a command with values follows a prompt in a line without colours, or -1.
func (p *prompts) find(line string) (offset int) {
	offset = -1
	if at := afterDefaultPrompt.FindStringSubmatchIndex(line); at != nil {
		offset = at[2]
	}
	for _, pattern := range *p {
		if at := pattern.FindStringSubmatchIndex(line); at != nil && (offset < 0 || at[2] < offset) {
			offset = at[2]
		}
	}
	return offset
}
