package password

import "github.com/etcd-firedrill/firedrill/harness/lazyregexp"

var (
	anyName = lazyregexp.New(`[\w-]+`)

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

// maxMeanings limits the size of that cache.
const maxMeanings = 10_000

func (cache meanings) of(name string) meaning {
	m, ok := cache[name]
	if !ok {
		if len(cache) >= maxMeanings {
			clear(cache)
		}
		m = meaningOf(name)
		cache[name] = m
	}
	return m
}

func namesSecret(m meaning) bool   { return m.isSecret }
func namesKey(m meaning) bool      { return m.isKey }
func mayNameSecret(m meaning) bool { return m.isDoubtful }
