package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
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
	// quotedValue is a value in quotes, which may have several lines.
	quotedValue = `"(?:\\.|[^"\\])*"|'[^']*'`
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
		{[]string{": "}, none, lazyregexp.New(`(?m)^[ \t-]*([a-z][\w-]*|[A-Z]+_\w+) *:[ \t]+()`)},
		{[]string{"PASSWORD: "}, whole, lazyregexp.New(`(?m)^[ \t]+PASSWORD: +()`)},
		// `etcdctl user add`, in which both subcommands may be abbreviated.
		{[]string{":"}, login, lazyregexp.New(`\b(?:user|use|us|u)` + gap + flags + `[\\"'\x00]*(?:add|ad|a)` + gap + flags + `()[\\"'\x00]*` + userName)},
		{[]string{"user"}, login, lazyregexp.New(`\buser` + gap + `add` + gap + `()["']?\$`)},
		{[]string{"sshpass"}, whole, lazyregexp.New(`\bsshpass` + gap + `[\\"'\x00]*-p` + gap + `?()`)},
		{[]string{"pass:"}, login, lazyregexp.New(`-pass(?:in|out|word)?` + gap + `()[\\"'\x00]*pass:`)}, // openssl's syntax
		{[]string{"aws_secret"}, whole, lazyregexp.New(`\bset` + gap + `\x00?aws_secret_access_key` + gap + `()`)},
		{[]string{"stats "}, login, lazyregexp.New(`\bstats +auth +()`)}, // HAProxy's login
		// The settings of keepalived, msmtp and .netrc.
		{[]string{"auth_pass", "password"}, whole, lazyregexp.New(`(?m)(?:^[ \t]*(?:auth_pass|password)|\blogin +\S+ +password)[ \t]+()[^\s=]`)},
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
		{[]string{": "}, none, lazyregexp.New(`[{,] *(\w+_\w+|[a-z]+): +["']?([^{},"'\s\x00]+)`)},
		{[]string{"-H", "--header"}, none, lazyregexp.New(`(?:-H|--header)\x00?[= ]*\\?["'\x00]?([\w-]+): *([^\s\\"'\x00]+)`)},
		{[]string{"sig=", "Signature="}, whole, lazyregexp.New(`[?&](?:sig|[\w-]*Signature)=([^\s&\\"'\x00]+)`)},
		// The second argument of a login in a program.
		{[]string{"login(", "auth=", "auth ", "Auth("}, whole, lazyregexp.New(`(?:[.>]login|\bauth *= *|(?:Basic|Digest)Auth)\(\s*[^,()\n]+,\s*["']([^"'\n]+)["']`)},
		// A peer of kube-vip is ADDRESS:AS:PASSWORD:MULTIHOP.
		{[]string{"bgp_peers", "bgppeers"}, whole, lazyregexp.New(`(?:\.\d+|\]):\d+:([^\s:,"']+)`)},
	}

	// settings are the rules for values that may have spaces. Their groups are the name and the value.
	settings = []rule{
		{[]string{`="`, `='`}, none, lazyregexp.New(`(?m)^[ \t#]*(?:export +)?(\w+)=(` + quotedValue + `)`)},
		{[]string{`="`, ` "`}, none, lazyregexp.New(`(?m)(?:^Environment=|" +)"(\w+)=([^"\n]*)`)},
		// An env entry of a Kubernetes container.
		{[]string{`value:`, `value":`}, none, lazyregexp.New(`\bname"?: *["']?(\w+)["']?,?\s+"?value"?: *(` + quotedValue + `|[|>][+-]?\n.*|[^\n}]*)`)},
	}
	// lineSetting is like settings, for files other than scripts. There a value ends with its line, unless a command follows.
	lineSetting = rule{[]string{"=", ": "}, none, lazyregexp.New(`(?m)^[ \t#]*(\w[\w-]*)(?:=| += +| *: +)([|>][+-]?\n.*|[^"'\n](?:\\\n|.)*)`)}
	// flowSetting is like lineSetting, for a mapping of YAML on one line.
	flowSetting = rule{[]string{": "}, none, lazyregexp.New(`[{,] *(\w+_\w+|[a-z]+): +("(?:\\.|[^"\\\n])*"|(?:'[^'\n]*')+|[^{},"'\n]*[^{},"'\s])`)}
	hasCommand  = lazyregexp.New(`^\S+ .*(\s--?[a-zA-Z]|\s["']?[$/]\w|\s[|>])|; *export `)
	yamlBlock   = lazyregexp.New(`^[|>][+-]?\n *`)

	loginStart = lazyregexp.New(`^` + userName)
)

var (
	// These classify the names of flags, variables and keys by suffix. etcd's --initial-cluster-token is not a secret.
	wholeName = lazyregexp.New(`(?i)(pass(word|wd|phrase)?|pwd?|secret|(secret|secret.access).key|(jwt|vault|bearer|api|access|session).token)` +
		`(\d*|_(root|admin|etcd|old|new|prod))$`)
	loginName = lazyregexp.New(`(?i)(user(name)?|auth|login|cred(ential)?s?|^-u)$`)
	otherName = lazyregexp.New(`(?i)^(--(no|ask)-.*|(old)?pwd|.*bypass|update_password)$`)

	// secretName matches additional names of secrets. publicName matches the exceptions.
	secretName = lazyregexp.New(`(?i)(token|(api|access|secret|account|application|azure.storage|enc|encrypt|encryption)[_-]?key|access.key.id|dsn|connection.string)$|` +
		`webhook(_url)?$|pass(word|phrase)_`)
	publicName = lazyregexp.New(`(?i)cluster.?token$|^(etcd_|-*)auth.token$|[_-](file|path|dir|ttl|name|command|cmd|length|prompt|stdin|fd)$|` +
		`pass(word|phrase)_(env|var|source|type|mode|method|retries|timeout)$`)
	// keyName matches names whose value is a secret only if it is random, because in S3 and etcd a "key" is just an identifier.
	keyName = lazyregexp.New(`(?i)key$|(^|[_-])(secret|token|auth|creds?|credentials?|sas|pat)([_-]|$)`)
	// publicKeyName matches the names whose random value is public or an ID, unless the file uses it as a password.
	publicKeyName = lazyregexp.New(`(?i)gpg|pgp|kms|pub|sign|host`)
)

// meaning is what the name of a flag, a variable or a key says about its value.
type meaning struct {
	kind       kind // of any value, even one that is computed
	isSecret   bool // a literal value is a secret
	isKey      bool // a random value is a secret
	isDoubtful bool // the value may be a secret
	// isAmbiguous says that the value may also be the name or the path of a secret.
	isAmbiguous bool
}

func meaningOf(name string) meaning {
	m := meaning{isAmbiguous: ambiguousName.MatchString(name)}
	switch {
	case wholeName.MatchString(name) && !otherName.MatchString(name):
		m.kind = whole
	case loginName.MatchString(name):
		m.kind = login
	}
	if isDoubtfulName(name) && !publicName.MatchString(name) {
		m.isDoubtful = true
		m.isSecret = secretName.MatchString(name)
		m.isKey = keyName.MatchString(name) && !publicKeyName.MatchString(name)
	}
	return m
}

// meanings caches meaningOf, because a text repeats its names.
type meanings map[string]meaning

func (cache meanings) of(name string) meaning {
	m, ok := cache[name]
	if !ok {
		m = meaningOf(name)
		cache[name] = m
	}
	return m
}

func namesSecret(m meaning) bool   { return m.isSecret }
func namesKey(m meaning) bool      { return m.isKey }
func mayNameSecret(m meaning) bool { return m.isDoubtful }
