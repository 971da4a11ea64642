package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// kind says which part of a value is a password.
type kind int

const (
	none  kind = iota
	login      // the part after the colon of NAME:PASSWORD
	whole
)

// span is the byte range of a password in a text. If its kind is login, it covers a whole NAME:PASSWORD value that cannot be
// split, such as a variable reference.
type span struct {
	start, end int
	kind       kind
}

// Parts of the patterns.
const (
	// gap separates two words of a command: in a script, or in a list of JSON, Python or YAML.
	gap = `(?:[\\"'\x00]*(?:,\s*|(?:[ \t]|\\\n)+)|["']?\n[ \t]*- +)`
	// flags are any flags between two words, each with its gap. A flag may have a value.
	flags = `(?:[\\"'\x00]*-(?:[^\s=]+=\S*` + gap + `|[^\s=]+` + gap + `(?:[^\s-]\S*` + gap + `)?))*`
	// userName is the beginning of NAME:PASSWORD. It does not match the UID:GID of a container, or a format of date.
	userName = `(?:\$\([^)\x00]*\)|[\pL_$<][^\s:;|&\x00]*|\{\{[^}]*\}\}|\d+[\pL_][\w.@-]*)["']?:`
	// asking matches a command that reads a password from its standard input. etcdctl does so if --user has no password.
	asking = `(?:\buser\W+(?:add|passwd)\b|\bsudo\s+-\w*S|--password-stdin|--passphrase-fd[= ]0|\bchpasswd\b|` +
		`(?:etcdctl|\$\{?\w*CTL)[^\n;|]*--user[= ]["']?[\w.@-]+["']?(?:\s|$))`
	// rest matches further text within the same command.
	rest = `(?:[^\n;|&]|\\\n)*?`
)

// A rule finds the start of a value. The last capture group of its pattern is empty, and marks that offset.
type rule struct {
	cues    []string // if set, the pattern is tried only on text that contains one of these, which is much faster
	kind    kind     // if none, the kind is derived from the name in the first capture group
	pattern *lazyregexp.Regexp
}

// matches returns the offsets of each match and its groups.
func (r rule) matches(text string) [][]int {
	if len(r.cues) > 0 && !slices.ContainsFunc(r.cues, func(cue string) bool { return strings.Contains(text, cue) }) {
		return nil
	}
	return r.pattern.FindAllStringSubmatchIndex(text, -1)
}

var (
	asks     = lazyregexp.New(asking)
	asksCues = []string{"user", "sudo", "pass"}

	rules = []rule{
		{[]string{"="}, none, lazyregexp.New(`([\w-]+)(?:=| += +|["']\] *= *)()`)},
		// The default of a variable in Python.
		{[]string{"env"}, none, lazyregexp.New(`(?:getenv|environ\.\w+)\(["'](\w+)["'],\s*()["']`)},
		{[]string{"--", "-u"}, none, lazyregexp.New(`\B(--[\w-]+|-u)` + gap + `()`)},
		// A flag on a line of its own, in an array of bash or a folded text of YAML.
		{[]string{"--"}, none, lazyregexp.New(`(?m)^[ \t]+(--[\w-]+)\n[ \t]+()[^\s-]`)},
		{[]string{"curl"}, login, lazyregexp.New(`\bcurl\b` + rest + `\s\x00?-[fiksSLv]*u` + gap + `?()`)},
		// Keys in JSON, Python and YAML. Words such as "Password:" and "PASS:" are excluded, because they usually start
		// messages.
		{[]string{`":`, `':`, ` :`}, none, lazyregexp.New(`["']([\w-]+)\\?["'] ?: *()\\?["']`)},
		{[]string{": "}, none, lazyregexp.New(`(?m)^[ \t-]*([a-z][\w-]*|[A-Z]+_\w+):[ \t]+()`)},
		{[]string{"PASSWORD: "}, whole, lazyregexp.New(`(?m)^[ \t]+PASSWORD: +()`)},
		// `etcdctl user add`, in which both subcommands may be abbreviated.
		{[]string{":"}, login, lazyregexp.New(`\b(?:user|use|us|u)` + gap + flags + `[\\"'\x00]*(?:add|ad|a)` + gap + flags + `()[\\"'\x00]*` + userName)},
		{[]string{"user"}, login, lazyregexp.New(`\buser` + gap + `add` + gap + `()["']?\$`)},
		{[]string{"sshpass"}, whole, lazyregexp.New(`\bsshpass` + gap + `[\\"'\x00]*-p` + gap + `?()`)},
		{[]string{"pass:"}, login, lazyregexp.New(`-pass(?:in|out|word)?` + gap + `()[\\"'\x00]*pass:`)}, // openssl's syntax
		{[]string{"aws_secret"}, whole, lazyregexp.New(`\bset` + gap + `\x00?aws_secret_access_key` + gap + `()`)},
		// The input of a command that asks for a password: from a pipe, a here-string or a here-document.
		{asksCues, whole, lazyregexp.New(`\bcat *<<[^<\n|]+\|` + rest + asking + `[^\n]*\n[ \t]*()`)},
		{asksCues, whole, lazyregexp.New(`\b(?:echo(?: +-[neE]+)*|printf(?: +\S*%s\S*)?|yes) +()[^\n|;]*(?:\\\n\s*)?\|\s*` + rest + asking)},
		{asksCues, whole, lazyregexp.New(asking + rest + `<<< *()`)},
		{asksCues, whole, lazyregexp.New(asking + `(?:` + rest + `[^<])?<<[^<\n]+\n[ \t]*()`)},
	}

	// enclosed are the rules for values that do not end at a shell word boundary. Their last capture group is the whole value.
	enclosed = []rule{
		{[]string{"@"}, whole, lazyregexp.New(`://[^\s/:@\x00]*:([^\s/\x00]+)@`)},
		// The credentials may follow a scheme, such as Bearer (RFC 9110, section 11.4).
		{[]string{"uthorization:"}, whole, lazyregexp.New(`[Aa]uthorization: *(?:[A-Za-z-]{2,16} +|AWS4-\S+ +)?([^\s\\"'\x00]+)`)},
		// The default of a variable in a shell, and a mapping of YAML on one line.
		{[]string{"${"}, none, lazyregexp.New(`\$\{(\w+):?[-=]["']?([^{}"'\n\x00]+)`)},
		{[]string{": "}, none, lazyregexp.New(`[{,] *(\w+_\w+): +["']?([^{},"'\s\x00]+)`)},
	}

	// These classify the names of flags, variables and keys by suffix. etcd's --initial-cluster-token is not a secret.
	wholeName = lazyregexp.New(`(?i)(pass(word|wd|phrase)?|pwd?|secret|(secret|secret.access).key|(jwt|vault|bearer|api|access|session).token)` +
		`(\d*|_(root|admin|etcd|old|new|prod))$`)
	loginName = lazyregexp.New(`(?i)(user(name)?|auth|login|cred(ential)?s?|^-u)$`)
	otherName = lazyregexp.New(`(?i)^(--(no|ask)-.*|(old)?pwd|.*bypass|update_password)$`)

	loginStart = lazyregexp.New(`^` + userName)
)

// kindOf returns the kind of the value of a flag, a variable or a key, by its name or by its use.
func (m *Masker) kindOf(name string) kind {
	switch {
	case m.skips(name):
	case wholeName.MatchString(name) && !otherName.MatchString(name):
		return whole
	case loginName.MatchString(name):
		return max(login, m.variables[name])
	}
	return m.variables[name]
}

// skips reports whether a name is too ambiguous to identify a secret by itself.
func (m *Masker) skips(name string) bool { return m.skipsAmbiguous && ambiguousName.MatchString(name) }

// find returns the passwords in a text that can be recognised by their context.
func (m *Masker) find(text string) (spans []span) {
	for _, r := range slices.Concat(rules, m.moreRules) {
		for _, match := range r.matches(text) {
			k, open := r.kind, ""
			if k == none {
				name := text[match[2]:match[3]]
				k = max(m.kindOf(name), m.variables[strings.TrimPrefix(name, "-e")]) // Ansible's -eNAME=VALUE
				if k != none && text[match[3]] == '=' {
					open = quoteBefore(text[:match[2]], name)
				}
			}
			if s, ok := passwordAt(text, match[len(match)-1], open, k); ok {
				spans = append(spans, s)
			}
		}
	}
	return append(spans, m.findEnclosed(text)...)
}

// findEnclosed is like find, but applies the enclosed rules.
func (m *Masker) findEnclosed(text string) (spans []span) {
	for _, r := range slices.Concat(enclosed, m.moreEnclosed) {
		for _, match := range r.matches(text) {
			k := r.kind
			start := match[len(match)-2]
			end := match[len(match)-1]
			if k == none {
				name := text[match[2]:match[3]]
				k = m.kindOf(name)
			}
			if k == whole {
				spans = append(spans, span{start, end, whole})
			} else if s, ok := passwordAt(text[:end], start, "", k); ok {
				spans = append(spans, s)
			}
		}
	}
	return spans
}

// passwordAt returns the password in the value that begins at an offset. open is the quote that is open there, if any.
func passwordAt(text string, at int, open string, k kind) (s span, ok bool) {
	if k == none {
		return span{}, false
	}
	start, end := word(text, at, open)
	value := text[start:end]
	if k == login && !reference.MatchString(value) {
		name := loginStart.FindString(value)
		password := strings.TrimLeft(value[len(name):], quotes)
		return span{end - len(password), end, whole}, name != "" && !strings.HasPrefix(password, "//")
	}
	if colon := strings.Index(value, ":-"); k == login && colon >= 0 { // the default of a variable
		if name := loginStart.FindString(value[colon+2:]); name != "" {
			return span{start + colon + 2 + len(name), end - 1, whole}, true
		}
	}
	return span{start, end, k}, value != ""
}
