package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// quotedValue is a value in quotes, which may have several lines.
const quotedValue = `"(?:\\.|[^"\\])*"|'[^']*'`

// argument returns the rule for a password among the arguments of a program. before matches the text just before it.
// The command may be a list of strings. The ending of a file's name, as in a.zip, is no program.
func argument(program, before string) rule {
	return rule{nil, whole, lazyregexp.New(`(?:^|[^\w.])(?:` + program + `)(?:[ "']` + rest + `)?[\s"'](?:` + before + `)()`)}
}

var (
	// fileRules and fileEnclosed find further secrets in files.
	fileRules = []rule{
		argument(`openssl`, `-[kK]`+gap),
		argument(`zip|unzip|ipmitool`, `-P`+gap),
		argument(`7z[arz]?|rar|mysql[a-z]*|mariadb[\w-]*`, `-p`),
		argument(`(?:docker|podman|az|oc) +login|mongo[a-z]*|ncftp\w*`, `-p`+gap),
		argument(`redis-cli`, `-a`+gap),
		argument(`snmp[a-z]+`, `-[cA]`+gap),
		argument(`snmp[a-z]+`, `-X`+gap),
		argument(`(?:alias +set|config +host +add)`, `["']?(?:https?://|\$)\S+`+gap+`[^\s-]\S*`+gap), // of MinIO's client
		// HAProxy's login.
		{nil, login, lazyregexp.New(`\bstats +auth +()`)},
		// The settings of keepalived, msmtp and .netrc.
		{nil, whole, lazyregexp.New(`(?m)(?:^[ \t]*(?:auth_pass|password)|\blogin +\S+ +password)[ \t]+()[^\s=]`)},
	}
	fileEnclosed = []rule{
		{nil, whole, lazyregexp.New(`\blftp ` + rest + `-u +["']?[^\s,]+,["']?([^\s"']+)`)},
		{nil, whole, lazyregexp.New(`\bsmbclient ` + rest + `-U *["']?[^\s%]+%([^\s"']+)`)},
		{nil, none, lazyregexp.New(`(?:-H|--header)[= ]*\\?["']([\w-]+): *([^\s\\"']+)`)},
		{nil, none, lazyregexp.New(`[{,] *([a-z]+): +["']?([^{},"'\s]+)`)}, // a mapping of YAML on one line
		{nil, whole, lazyregexp.New(`[?&](?:sig|[\w-]*Signature)=([^\s&\\"']+)`)},
		// The second argument of a login in a program.
		{nil, whole, lazyregexp.New(`(?:[.>]login|\bauth *= *|(?:Basic|Digest)Auth)\(\s*[^,()\n]+,\s*["']([^"'\n]+)["']`)},
		// A peer of kube-vip is ADDRESS:AS:PASSWORD:MULTIHOP.
		{[]string{"bgp_peers", "bgppeers"}, whole, lazyregexp.New(`(?:\.\d+|\]):\d+:([^\s:,"']+)`)},
	}

	anyName = lazyregexp.New(`[\w-]+`)
	// secretName matches further names of secrets, unless publicName does.
	secretName = lazyregexp.New(`(?i)(token|(api|access|secret|account|application|azure.storage|enc|encrypt|encryption)[_-]?key|access.key.id|dsn|connection.string)$|` +
		`webhook(_url)?$|pass(word|phrase)_`)
	publicName = lazyregexp.New(`(?i)cluster.?token$|^(etcd_|-*)auth.token$|[_-](file|path|dir|ttl|name|command|cmd|length|prompt|stdin|fd)$|` +
		`pass(word|phrase)_(env|var|source|type|mode|method|retries|timeout)$`)
	// keyName matches the names that have a secret only if the value is random. In S3 and in etcd a key is a name.
	keyName = lazyregexp.New(`(?i)key$|(^|[_-])(secret|token|auth|creds?|credentials?|sas|pat)([_-]|$)`)
	// publicKeyName matches the names whose random value is public or an ID, unless the file uses it as a password.
	publicKeyName = lazyregexp.New(`(?i)gpg|pgp|kms|pub|sign|host`)
	// nameValue matches the name of a file or an object.
	nameValue = lazyregexp.New(`^([a-z]{2}[a-z\d_.:-]*|\$\{?\w+\}?|)/[a-z$%{/]|^[a-z]{3,}/|\.[a-z][a-z\d]{1,5}$`)

	// settings match the values that may have spaces. Their groups are the name and the value.
	settings = []*lazyregexp.Regexp{
		lazyregexp.New(`(?m)^[ \t#]*(?:export +)?(\w+)=(` + quotedValue + `)`),
		lazyregexp.New(`(?m)(?:^Environment=|" +)"(\w+)=([^"\n]*)`),
		lazyregexp.New(`\bname"?: *["']?(\w+)["']?,?\s+"?value"?: *(` + quotedValue + `|[|>][+-]?\n.*|[^\n}]*)`), // of a container
	}
	// lineSetting is like settings, for files other than scripts. There a value ends with its line, unless a command follows.
	lineSetting = lazyregexp.New(`(?m)^[ \t#]*(\w[\w-]*)(?:=| += +|: +)([|>][+-]?\n.*|[^"'\n](?:\\\n|.)*)`)
	hasCommand  = lazyregexp.New(`^\S+ .*(\s--?[a-zA-Z]|\s["']?[$/]\w|\s[|>])|; *export `)
	yamlBlock   = lazyregexp.New(`^[|>][+-]?\n *`)

	// inOptions matches the text before a value in a list of options, as mount(8) takes it. nextOption ends that value.
	inOptions  = lazyregexp.New(`(,|-o +["']?)\w+=$`)
	nextOption = lazyregexp.New(`,[a-z]\w+(=|,|$)`)

	// webURL matches a URL. Its groups are the user, and the path with the query.
	webURL  = lazyregexp.New(`https?://(?:([^\s/:@"']+)@)?[^\s/"']*([^\s"'\\;|<>()` + "`" + `]*)`)
	urlPart = lazyregexp.New(`[^/?&={}]+`)
)

// secrets returns the secrets of a file. They may overlap.
func (f file) secrets() []span {
	spans := f.find(nil, secretName.MatchString)
	isKey := func(name string) bool { return keyName.MatchString(name) && !publicKeyName.MatchString(name) }
	for _, s := range f.find(nil, isKey) {
		if isToken(f.value(s)) {
			spans = append(spans, s)
		}
	}
	for i, s := range spans {
		if next := nextOption.FindStringIndex(f.value(s)); next != nil && inOptions.MatchString(f.before(s)) {
			spans[i].end = s.start + next[0]
		}
	}
	return append(spans, f.inURLs()...)
}

// isToken reports whether a value is long and random, and no name.
func isToken(value string) bool {
	return isLongRandom(value) && !nameValue.MatchString(value) && !strings.ContainsAny(value, "$ ")
}

// find is Masker.find for a whole file, with further rules. isSecret reports whether a further name has a secret.
func (f file) find(further []rule, isSecret func(name string) bool) []span {
	m := Masker{moreRules: slices.Concat(fileRules, further), moreEnclosed: fileEnclosed}
	for _, name := range anyName.FindAllString(f.text, -1) {
		if isSecret(name) && !publicName.MatchString(name) {
			m.learnVariable(name, whole)
		}
	}
	m.learn(f.text)
	spans, patterns := m.find(f.text), settings
	if f.language == data {
		patterns = append(slices.Clone(patterns), lineSetting)
	}
	for _, pattern := range patterns {
		for _, match := range pattern.FindAllStringSubmatchIndex(f.text, -1) {
			name, value := f.text[match[2]:match[3]], f.text[match[4]:match[5]]
			if pattern == lineSetting && hasCommand.MatchString(value) {
				continue
			}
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

// inURLs returns the random parts of each URL with a token, such as a webhook. The host stays.
func (f file) inURLs() (spans []span) {
	for _, match := range webURL.FindAllStringSubmatchIndex(f.text, -1) {
		var parts []span
		if match[2] >= 0 {
			parts = append(parts, span{match[2], match[3], whole})
		}
		for _, part := range urlPart.FindAllStringIndex(f.text[match[4]:match[5]], -1) {
			parts = append(parts, span{match[4] + part[0], match[4] + part[1], whole})
		}
		if slices.ContainsFunc(parts, func(s span) bool { return isToken(f.value(s)) }) {
			spans = append(spans, slices.DeleteFunc(parts, func(s span) bool { return randomLength(f.value(s)) == 0 })...)
		}
	}
	return spans
}
