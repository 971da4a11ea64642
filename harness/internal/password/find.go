package password

import (
	"regexp"
	"slices"
	"strings"
)

// kind says which part of a value is a password.
type kind int

const (
	none  kind = iota
	login      // the part after the colon of NAME:PASSWORD
	whole
)

// span is a password in a text. If its kind is login, it is a login without a colon, such as a variable that holds one.
type span struct {
	start, end int
	kind       kind
}

// Parts of the patterns.
const (
	// gap separates two words of a command: in a script, or in a list of JSON, Python or YAML.
	gap = `(?:[\\"'\x00]*(?:,[ \t]*|(?:[ \t]|\\\n)+)|["']?\n[ \t]*- +)`
	// flags are any flags between two words, each with its gap. A flag may have a value.
	flags = `(?:[\\"'\x00]*-(?:[^\s=]+=\S*` + gap + `|[^\s=]+` + gap + `(?:[^\s-]\S*` + gap + `)?))*`
	// userName is the beginning of NAME:PASSWORD. It does not match the UID:GID of a container, or a format of date.
	userName = `(?:[\pL_$<][^\s:;|&\x00]*|\{\{[^}]*\}\}|\d+[\pL_][\w.@-]*)["']?:`
	// asking is a command that reads a password from its standard input. etcdctl does so for a user without one.
	asking = `(?:\buser\W+(?:add|passwd)\b|\bsudo\s+-\w*S|--password-stdin|\bchpasswd\b|etcdctl[^\n;|]*--user[= ]["']?\w+["']?(?:\s|$))`
	// rest is more of the same command.
	rest = `(?:[^\n;|&]|\\\n)*?`
)

// A rule finds the beginning of a value. Its pattern's last group is empty, and marks that place.
type rule struct {
	cues    []string // a match contains one of them; a search for these is much faster than the pattern
	kind    kind     // none: the name in the pattern's first group decides
	pattern *regexp.Regexp
}

var (
	asks     = regexp.MustCompile(asking)
	asksCues = []string{"user", "sudo", "passw"}

	rules = []rule{
		{[]string{"="}, none, regexp.MustCompile(`([\w-]+)(?:=| = )()`)},
		{[]string{"--", "-u"}, none, regexp.MustCompile(`\B(--[\w-]+|-u)` + gap + `()`)},
		// The keys of JSON and Python, and of YAML. Words such as "Password:" and "PASS:" begin messages.
		{[]string{`":`, `':`}, none, regexp.MustCompile(`["']([\w-]+)\\?["']: ?()\\?["']`)},
		{[]string{": "}, none, regexp.MustCompile(`(?m)^[ \t-]*([a-z][\w-]*|[A-Z]+_\w+):[ \t]+()`)},
		// etcdctl accepts abbreviations of both words.
		{[]string{":"}, login, regexp.MustCompile(`\b(?:user|use|us|u)` + gap + flags + `[\\"'\x00]*(?:add|ad|a)` + gap + flags + `()[\\"'\x00]*` + userName)},
		{[]string{"user"}, login, regexp.MustCompile(`\buser` + gap + `add` + gap + `()["']?\$`)},
		{[]string{"sshpass"}, whole, regexp.MustCompile(`\bsshpass` + gap + `[\\"'\x00]*-p` + gap + `?()`)},
		// The input of a command that asks: from a pipe, a here-string and a here-document.
		{asksCues, whole, regexp.MustCompile(`\b(?:echo(?: +-[neE]+)*|printf(?: +\S*%s\S*)?|yes) +()[^\n|;]*(?:\\\n\s*)?\|\s*` + rest + asking)},
		{asksCues, whole, regexp.MustCompile(asking + rest + `<<< *()`)},
		{asksCues, whole, regexp.MustCompile(asking + `(?:` + rest + `[^<])?<<[^<\n]+\n[ \t]*()`)},
	}

	inURL = regexp.MustCompile(`://[^\s/:@\x00]*:([^\s/\x00]+)@`)

	// The names of flags, variables and keys, by their ends. etcd's --initial-cluster-token is no secret.
	wholeName = regexp.MustCompile(`(?i)(pass(word|wd|phrase)?|pwd?|secret|(secret|secret.access).key|jwt.token)\d*$`)
	loginName = regexp.MustCompile(`(?i)(user(name)?|auth|login|cred(ential)?s?|^-u)$`)
	otherName = regexp.MustCompile(`(?i)^(--(no|ask)-.*|(old)?pwd|.*bypass|update_password)$`)

	loginStart = regexp.MustCompile(`^` + userName)
)

// kindOf returns the kind of the value of a flag, a variable or a key.
func kindOf(name string) kind {
	switch {
	case wholeName.MatchString(name) && !otherName.MatchString(name):
		return whole
	case loginName.MatchString(name):
		return login
	}
	return none
}

// find returns the passwords that a text shows by their context. variables are names that hold one, beside the usual names.
func find(text string, variables map[string]kind) (spans []span) {
	for _, r := range rules {
		if !slices.ContainsFunc(r.cues, func(cue string) bool { return strings.Contains(text, cue) }) {
			continue
		}
		for _, match := range r.pattern.FindAllStringSubmatchIndex(text, -1) {
			k, open := r.kind, ""
			if k == none {
				name := text[match[2]:match[3]]
				k = max(kindOf(name), variables[name], variables[strings.TrimPrefix(name, "-e")]) // Ansible's -eNAME=VALUE
				if k != none && text[match[3]] == '=' {
					open = quoteBefore(text[:match[2]], name)
				}
			}
			if s, ok := passwordAt(text, match[len(match)-1], open, k); ok {
				spans = append(spans, s)
			}
		}
	}
	if strings.Contains(text, "@") {
		for _, match := range inURL.FindAllStringSubmatchIndex(text, -1) {
			spans = append(spans, span{match[2], match[3], whole})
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
