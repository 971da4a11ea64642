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
	// leadingTag matches a prefix such as [pid=7], whose equals sign may come before that of an assignment.
	leadingTag = lazyregexp.New(`^[\[(]+[^\])]*[\])]`)
	// onlyKeywords matches what precedes a name in a listing of variables.
	onlyKeywords = lazyregexp.New(`^[\s#]*(?:(?:export|declare|readonly)[\w -]* ["']?)?$`)
	// endsLikePrompt matches a text that ends with a symbol. It excludes a list, and the columns of Ansible's recap.
	endsLikePrompt = lazyregexp.New(`(?:^|[^ ]|[^ ] )[^\w\s,"] ?(?:(?:export|declare|readonly|local)[\w -]* '?)?$`)
	// unknownPrompt matches a text that ends like a prompt, and unlike a <placeholder> or the prefix of a log.
	unknownPrompt = lazyregexp.New(`^(?:=+>+|%+|(?:[^\s="<]+ ){0,2}?[^\s="<]*(?:[>»]|\$ |[^\s="<]# )|[^="<]*?[^-="<]>+) *`)
	// clearlyHasValues is like hasValues, but does not match a message such as "test the backup" or "[ OK ]".
	clearlyHasValues = lazyregexp.New(`^(?:` + beforeValue + `|: |'\[' |\[\[ |(?:\[|test) (?:! )?(?:-[nz] |\S+ !?= ))`)
	// assignsDefault matches the echo of `: "${NAME:=VALUE}"`. The prompt must not have a quote or an unclosed bracket.
	assignsDefault = lazyregexp.New(`^(?:\[[^\]]*\] ?|(?:[^"\[]|\[[^\]]*\])*?(?:[^\w\s"\[] |\] |[>#$]))?: `)
	// assignsText matches a line that gives a variable a here-document or a literal text without NAME=, as `set -v` prints it.
	assignsText = lazyregexp.New(`(?:\b(?:read|mapfile|readarray) |^\s*` + beforeValue + `"?\$\()[^<]*<<(?:[^<]|<\s*"?[^\s"$])|printf -v `)
	// listCommand matches a command that prints all variables.
	listCommand = lazyregexp.New(`(?m)(?:^|[;&|("'])[ \t]*(?:env|printenv|export -p|declare -p)[ \t]*(?:$|[|;>)"'])`)
	// systemdProperty matches a name such as ActiveState.
	systemdProperty = lazyregexp.New(`^[A-Z]+[a-z][A-Za-z]*$`)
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
	if visible := m.afterUnknownPrompt(line); visible != "" {
		masked = strings.ReplaceAll(visible, "'", "") + mask
		hasValue = true
	} else {
		masked, hasValue = m.maskAssignment(line, 0)
	}
	if tag := leadingTag.FindString(line); !hasValue && strings.Contains(tag, "=") {
		masked, hasValue = m.maskAssignment(line, len(tag))
	}

	// A part of a default may look like a prompt, or like NAME= as the end of base64 does. So this applies to a masked line too.
	mayBeDefault := m.mayTrace && m.unquoted.hasUnreadSource() && assignsDefault.MatchString(line) && !hasSystemError(line)
	if mayBeDefault || (m.mayTrace && assignsText.MatchString(line)) {
		return m.restrict(masked), true
	}
	return masked, hasValue
}

// maskAssignment masks a line after the first NAME= from an offset, and reports whether that may be a printed value.
func (m *Masker) maskAssignment(line string, from int) (masked string, hasValue bool) {
	at := firstAssigned.FindStringSubmatchIndex(line[from:])
	if at == nil {
		return line, false
	}
	prefix := line[:from+at[4]]
	if !m.isPrintedValue(prefix, line[from+at[4]:from+at[5]]) {
		return line, false
	}

	name, value, _ := strings.Cut(line[len(prefix):], "=")
	if value == "" {
		return line, true
	}
	return prefix + name + "=" + mask, true
}

// afterUnknownPrompt returns a line up to its first value if it looks like a trace, and otherwise "". A file that has not been read
// may set PS4, and turn on `set -x`.
func (m *Masker) afterUnknownPrompt(line string) (visible string) {
	if !m.unquoted.hasUnreadSource() {
		return ""
	}
	prompt := unknownPrompt.FindString(line)
	command := line[len(prompt):]
	isError := errorOrFlag.MatchString(prompt) || (strings.HasPrefix(command, ": ") && hasSystemError(command))
	if prompt == "" || isError || !clearlyHasValues.MatchString(command) {
		return ""
	}
	return prompt + hasValues.FindString(command)
}

// isPrintedValue reports whether NAME= after a prefix may be the assignment of a sourced file.
func (m *Masker) isPrintedValue(prefix, name string) bool {
	hasUnread := m.unquoted.hasUnreadSource() // that file may assign any variable, set PS4, and turn on `set -x`
	if !onlyKeywords.MatchString(prefix) {
		mayBeTrace := !m.isOrdinaryKey(name) || (m.mayTrace && endsLikePrompt.MatchString(prefix))
		return hasUnread && mayBeTrace && !errorOrFlag.MatchString(prefix)
	}

	// This is a listing as by `env`, or `set -x` without a prompt. maskSettings knows the literal values.
	mayBeSourced := (hasUnread || (m.listsVariables && m.unquoted.hasSource)) && !isProgramSetting(name)
	return (m.settings.computed[name] || mayBeSourced) && !m.isOrdinaryKey(name)
}

// isProgramSetting reports whether a name is like a property of systemd, or is like the variable for a flag of etcd. The usual
// words include its common flags. A word without a dash is too likely to be the user's own, as in ETCD_BUCKET.
func isProgramSetting(name string) bool {
	flag, isOfEtcd := strings.CutPrefix(strings.ReplaceAll(name, "_", "-"), "ETCD-")
	return systemdProperty.MatchString(name) || (isOfEtcd && strings.Contains(flag, "-") && allowlist.IsUsual(flag))
}

// isOrdinaryKey reports whether NAME= is a part of ordinary output: of a log, as in level=info, of etcd's settings, or of what the
// user's commands print, as in `echo "REVISION=$revision"`.
func (m *Masker) isOrdinaryKey(name string) bool {
	_, isSpelledOut := m.spelledOut.Load(name)
	isOfPrograms := allowlist.IsUsual(name) && (name != strings.ToUpper(name) || strings.Contains(name, "_"))
	return isSpelledOut || isOfPrograms
}
