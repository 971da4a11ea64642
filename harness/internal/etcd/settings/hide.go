package settings

import (
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// parsedNames are the settings, besides URLs, switches and numbers, whose values the checks read.
var parsedNames = strings.Fields("name data-dir wal-dir initial-cluster initial-cluster-state tls-min-version feature-gates")

var listItem = lazyregexp.New(`[^, ]+`)

// Hide passes the text of one of etcd's settings ("name=value") through hide, unless a check must parse it. Compare finds the same
// changes afterwards, if hide returns equal results exactly for equal texts. The settings of users, roles and hosts stay as they are.
func Hide(setting string, hide func(string) string) string {
	written, value, hasValue := strings.Cut(setting, "=")
	name := nameOf(setting)
	c, known := classes[name]
	switch {
	case isParsed(name, value), !known && (Validate(setting) == nil || strings.HasPrefix(name, "feature-gates:")):
		return setting
	case !known:
		written = hide(written)
	}
	if !hasValue {
		return written
	}
	if c.weaker != nil { // it compares the items of a list
		return written + "=" + listItem.ReplaceAllStringFunc(value, hide)
	}
	return written + "=" + hide(value)
}

func nameOf(setting string) string {
	name, _, _ := strings.Cut(strings.TrimLeft(setting, "-"), "=")
	return currentName(name)
}

func isParsed(name, value string) bool {
	if slices.Contains(parsedNames, name) {
		return true
	}
	byDefault, known := defaults[name]
	_, isNumber := number(value)
	_, notSwitch := strconv.ParseBool(value)
	return known && (value == byDefault || strings.HasSuffix(name, "-urls") || notSwitch == nil || (isNumber && !isFreeText(name)))
}

// IsFreeText reports whether a setting may have any value: a token, a login, or a variable that etcd does not know.
func IsFreeText(setting string) bool { return isFreeText(nameOf(setting)) }

func isFreeText(name string) bool {
	_, known := classes[name]
	return (!known && name != "feature-gates") || name == "initial-cluster-token" || strings.HasPrefix(name, "discovery")
}

// HideAuth is like Hide, for the name and the rights of a user or a role. Other settings stay as they are.
func HideAuth(setting string, hide func(string) string) string {
	kind, rest, _ := strings.Cut(setting, ":")
	if kind != "user" && kind != "role" {
		return setting
	}
	name, rights, hasRights := strings.Cut(rest, "=")
	if !hasRights {
		return kind + ":" + hide(name)
	}
	return kind + ":" + hide(name) + "=" + listItem.ReplaceAllStringFunc(rights, hide)
}

// HideComments is like Hide, for the comment and the log prefix of a firewall rule.
func HideComments(rule string, hide func(string) string) string {
	return quoted.ReplaceAllStringFunc(rule, func(found string) string {
		kind, text, _ := strings.Cut(strings.TrimSuffix(found, `"`), `"`)
		return kind + `"` + hide(text) + `"`
	})
}
