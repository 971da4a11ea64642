package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// quotedValue is a value in quotes, which may have several lines.
const quotedValue = `"(?:\\.|[^"\\])*"|'[^']*'`

var (
	// fileRules and fileEnclosed find further secrets in files.
	fileRules = []rule{
		// HAProxy's login.
		{nil, login, lazyregexp.New(`\bstats +auth +()`)},
		// The settings of keepalived, msmtp and .netrc.
		{nil, whole, lazyregexp.New(`(?m)(?:^[ \t]*(?:auth_pass|password)|\blogin +\S+ +password)[ \t]+()[^\s=]`)},
	}
	fileEnclosed = []rule{
		{nil, none, lazyregexp.New(`(?:-H|--header)[= ]*\\?["']([\w-]+): *([^\s\\"']+)`)},
		{nil, none, lazyregexp.New(`[{,] *([a-z]+): +["']?([^{},"'\s]+)`)}, // a mapping of YAML on one line
		{nil, whole, lazyregexp.New(`[?&](?:sig|[\w-]*Signature)=([^\s&\\"']+)`)},
		// The second argument of a login in a program.
		{nil, whole, lazyregexp.New(`(?:[.>]login|\bauth *= *|(?:Basic|Digest)Auth)\(\s*[^,()\n]+,\s*["']([^"'\n]+)["']`)},
		// A peer of kube-vip is ADDRESS:AS:PASSWORD:MULTIHOP.
		{[]string{"bgp_peers", "bgppeers"}, whole, lazyregexp.New(`(?:\.\d+|\]):\d+:([^\s:,"']+)`)},
	}

	anyName = lazyregexp.New(`[\w-]+`)
	// secretName matches additional names of secrets. publicName matches the exceptions.
	secretName = lazyregexp.New(`(?i)(token|(api|access|secret|account|application|azure.storage|enc|encrypt|encryption)[_-]?key|access.key.id|dsn|connection.string)$|` +
		`webhook(_url)?$|pass(word|phrase)_`)
	publicName = lazyregexp.New(`(?i)cluster.?token$|^(etcd_|-*)auth.token$|[_-](file|path|dir|ttl|name|command|cmd|length|prompt|stdin|fd)$|` +
		`pass(word|phrase)_(env|var|source|type|mode|method|retries|timeout)$`)
	// keyName matches names whose value is a secret only if it is random, because in S3 and etcd a "key" is just an identifier.
	keyName = lazyregexp.New(`(?i)key$|(^|[_-])(secret|token|auth|creds?|credentials?|sas|pat)([_-]|$)`)
	// publicKeyName matches the names whose random value is public or an ID, unless the file uses it as a password.
	publicKeyName = lazyregexp.New(`(?i)gpg|pgp|kms|pub|sign|host`)
	// nameValue matches the name of a file or an object.
	nameValue = lazyregexp.New(`^([a-z]{2}[a-z\d_.:-]*|\$\{?\w+\}?|)/[a-z$%{/]|^[a-z]{3,}/|\.[a-z][a-z\d]{1,5}$`)

	// settings match the values that may have spaces. Their groups are the name and the value.
	settings = []*lazyregexp.Regexp{
		lazyregexp.New(`(?m)^[ \t#]*(?:export +)?(\w+)=(` + quotedValue + `)`),
		lazyregexp.New(`(?m)(?:^Environment=|" +)"(\w+)=([^"\n]*)`),
		lazyregexp.New(`\bname"?: *["']?(\w+)["']?,?\s+"?value"?: *(` + quotedValue + `|[|>][+-]?\n.*|[^\n}]*)`), // an env entry of a Kubernetes container
	}
	// lineSetting is like settings, for files other than scripts. There a value ends with its line, unless a command follows.
	lineSetting = lazyregexp.New(`(?m)^[ \t#]*(\w[\w-]*)(?:=| += +|: +)([|>][+-]?\n.*|[^"'\n](?:\\\n|.)*)`)
	hasCommand  = lazyregexp.New(`^\S+ .*(\s--?[a-zA-Z]|\s["']?[$/]\w|\s[|>])|; *export `)
	yamlBlock   = lazyregexp.New(`^[|>][+-]?\n *`)

	// inOptions matches the text before a value in a list of options, as mount(8) takes it. nextOption ends that value.
	inOptions  = lazyregexp.New(`(,|-o +["']?)\w+=$`)
	nextOption = lazyregexp.New(`,[a-z]\w+(=|,|$)`)
)

// replaceable returns the secrets that can be replaced without breaking the file.
func (f file) replaceable(secrets []span) []span {
	return slices.DeleteFunc(secrets, func(s span) bool { return !f.mayReplace(s) })
}

// secrets returns the spans of a file that their context marks as secrets. They may overlap. Those in unsure may also be
// text that the file needs.
func (f file) secrets() (sure, unsure []span) {
	arguments := f.passwordArguments()
	unambiguous := map[int]bool{} // keyed by start offset
	for _, s := range f.find(&Masker{skipsAmbiguous: true}, arguments, secretName.MatchString) {
		unambiguous[s.start] = unambiguous[s.start] || s.kind == whole
	}
	sure, unsure = f.inURLs()
	for _, s := range f.named(arguments) {
		if mayBeFile(f.value(s)) || f.mayBeOwner(s) || (isPlainName(f.value(s)) && !unambiguous[s.start]) {
			unsure = append(unsure, s)
		} else {
			sure = append(sure, s)
		}
	}
	for _, s := range f.possibleArguments(argumentRules) {
		_, end := word(f.text, len(strings.TrimRight(f.text[:s.start], `"'`)), "") // in quotes it may have blanks
		unsure = append(unsure, span{s.start, max(s.end, end), whole})
	}
	return sure, unsure
}

// named returns the values whose names indicate a secret, plus the given password arguments. Where either refers to a variable,
// it also returns that variable's value.
func (f file) named(arguments []span) []span {
	spans := f.find(&Masker{}, arguments, secretName.MatchString)
	isKey := func(name string) bool { return keyName.MatchString(name) && !publicKeyName.MatchString(name) }
	for _, s := range f.find(&Masker{}, nil, isKey) {
		if isToken(f.value(s)) {
			spans = append(spans, s)
		}
	}
	for i, s := range spans {
		if next := nextOption.FindStringIndex(f.value(s)); next != nil && inOptions.MatchString(f.before(s)) {
			spans[i].end = s.start + next[0]
		}
	}
	return spans
}

// isToken reports whether a value is long and random, and does not look like a file or object name.
func isToken(value string) bool {
	return isLongRandom(value) && !nameValue.MatchString(value) && !strings.ContainsAny(value, "$ ")
}

// find is like Masker.find, but searches a whole file with the additional rules for files. The result includes the given
// password arguments and the values of variables that they refer to. isSecret identifies additional names of secrets.
func (f file) find(m *Masker, arguments []span, isSecret func(name string) bool) []span {
	m.moreRules = slices.Concat(fileRules, m.moreRules)
	m.moreEnclosed = fileEnclosed
	for _, name := range anyName.FindAllString(f.text, -1) {
		if isSecret(name) && !publicName.MatchString(name) && !m.skips(name) {
			m.learnVariable(name, whole)
		}
	}
	for _, s := range arguments {
		m.learnPassword(f.value(s), s.kind)
	}
	m.learn(f.text)
	spans := append(m.find(f.text), arguments...)
	patterns := settings
	if f.language == data {
		patterns = append(slices.Clone(patterns), lineSetting)
	}
	for _, pattern := range patterns {
		for _, match := range pattern.FindAllStringSubmatchIndex(f.text, -1) {
			name := f.text[match[2]:match[3]]
			value := f.text[match[4]:match[5]]
			if pattern == lineSetting && hasCommand.MatchString(value) {
				continue
			}
			value = strings.TrimLeft(yamlBlock.ReplaceAllString(value, ""), `"'`)
			k := m.kindOf(name)
			if user := loginStart.FindString(value); k == login && user != "" && !strings.HasPrefix(value, "${") && !strings.HasPrefix(value, user+"//") {
				k = whole
				value = value[len(user):]
			}
			start := match[5] - len(value)
			spans = append(spans, span{start, start + len(strings.TrimRight(value, "\"' \r")), k})
		}
	}
	return spans
}
