package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// firstAssigned captures the text before a line's first equals sign, and the name in front of that sign. It does not match in a
	// URL's query, a label, a string or the end of base64.
	firstAssigned = lazyregexp.New(`^((?:[^="]*?(?:[^\w"'./?&{(,=-]|\w-|(?:export|declare|local)[\w -]* ["']))??)` +
		`(\w+)(?:\[[^=]*\])?\+?=(?:[^=]|$)`)
	// onlyKeywords matches what precedes a name in a listing of variables.
	onlyKeywords = lazyregexp.New(`^[\s#]*(?:(?:export|declare|readonly)[\w -]* ["']?)?$`)
	// endsLikePrompt matches a text that ends with a symbol. It excludes a list, and the columns of Ansible's recap.
	endsLikePrompt = lazyregexp.New(`(?:^|[^ ]|[^ ] )[^\w\s,"] ?(?:(?:export|declare|readonly|local)[\w -]* '?)?$`)
	// assignsDefault matches the echo of `: "${NAME:=VALUE}"`. The prompt must not have a quote or an unclosed bracket.
	assignsDefault = lazyregexp.New(`^(?:\[[^\]]*\] ?|(?:[^"\[]|\[[^\]]*\])*?(?:[^\w\s"\[] |\] |[>#$]))?: `)
	// assignsText matches a line that gives a variable a here-document or a literal text without NAME=, as `set -v` prints it.
	assignsText = lazyregexp.New(`(?:\bread |^\s*` + beforeValue + `"?\$\()[^<]*<<(?:[^<]|<\s*"?[^\s"$])|printf -v `)
	// listCommand matches a command that prints all variables.
	listCommand = lazyregexp.New(`(?m)(?:^|[;&|("'])[ \t]*(?:env|printenv|export -p|declare -p)[ \t]*(?:$|[|;>)"'])`)
	// programSetting matches the name of a property of systemd, and of a setting of etcd.
	programSetting = lazyregexp.New(`^(?:[A-Z]+[a-z][A-Za-z]*|ETCD_\w+)$`)
	// errorOrFlag matches the start of an error message, and a text that ends within a flag.
	errorOrFlag = lazyregexp.New(`(?i)^\W*(?:error|fatal|failed)\b|(?:^|\s)--?\w\S*$`)
)

// maskPrintedValue masks a value in a line of output that has no known prompt, and reports whether the line may have one.
func (m *Masker) maskPrintedValue(line string) (masked string, hasValue bool) {
	if m.isVerbose && settingLine.MatchString(line) {
		return line[:settingLine.FindStringIndex(line)[1]] + mask, true
	}
	if m.beginsLongWord(line) {
		return m.restrict(line), true
	}
	if at := firstAssigned.FindStringSubmatchIndex(line); at != nil && m.isPrintedValue(line[:at[3]], line[at[4]:at[5]]) {
		name, value, _ := strings.Cut(line[at[4]:], "=")
		if value == "" {
			return line, true
		}
		return line[:at[4]] + name + "=" + mask, true
	}

	mayBeDefault := m.mayTrace && m.unquoted.hasUnreadSource() && assignsDefault.MatchString(line) && !hasSystemError(line)
	if mayBeDefault || (m.mayTrace && assignsText.MatchString(line)) {
		return m.restrict(line), true
	}
	return line, false
}

// isPrintedValue reports whether NAME= after a prefix may be the assignment of a sourced file.
func (m *Masker) isPrintedValue(prefix, name string) bool {
	hasUnread := m.unquoted.hasUnreadSource() // that file may assign any variable, set PS4, and turn on `set -x`
	if !onlyKeywords.MatchString(prefix) {
		mayBeTrace := !m.isOrdinaryKey(name) || (m.mayTrace && endsLikePrompt.MatchString(prefix))
		return hasUnread && mayBeTrace && !errorOrFlag.MatchString(prefix)
	}

	// This is a listing as by `env`, or `set -x` without a prompt. maskSettings knows the literal values.
	mayBeSourced := (hasUnread || (m.listsVariables && m.unquoted.hasSource)) && !programSetting.MatchString(name)
	return (m.settings.computed[name] || mayBeSourced) && !m.isOrdinaryKey(name)
}

// isOrdinaryKey reports whether NAME= is a part of ordinary output: of a log, as in level=info, of etcd's settings, or of what the
// user's commands print, as in `echo "REVISION=$revision"`.
func (m *Masker) isOrdinaryKey(name string) bool {
	_, isSpelledOut := m.spelledOut.Load(name)
	isOfPrograms := allowlist.IsUsual(name) && (name != strings.ToUpper(name) || strings.Contains(name, "_"))
	return isSpelledOut || isOfPrograms
}
