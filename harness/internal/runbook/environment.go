package runbook

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

var (
	variableName = lazyregexp.New(`^[A-Za-z_]\w*$`)
	// ownVariable matches the variables by which a drill traces a runbook.
	ownVariable = lazyregexp.New(`^(?i:_*firedrill_)|^BASH_ENV$`)
)

// checkEnvironment returns an error for a wrong value of --env. The error quotes no variable's value, which may be a secret.
func checkEnvironment(env []string) error {
	const example = "use --env CONFIRM=yes to set a value, or --env TOKEN to read the value from the environment"
	for i, pair := range env {
		switch name, value, _ := strings.Cut(pair, "="); {
		case !variableName.MatchString(name), mayBeSecret(pair):
			return hint.Add(fmt.Errorf("--env: entry %d is neither NAME nor NAME=VALUE", i+1), example)
		case ownVariable.MatchString(name):
			return hint.Add(fmt.Errorf("--env: %s is reserved, because the drill sets it", name), "use another name")
		case strings.Contains(value, "\x00"):
			return fmt.Errorf("--env: the value of %s has a NUL byte", name)
		}
	}
	return nil
}

// mayBeSecret reports whether an --env entry looks like a bare secret, as when the user mistakenly writes --env "$TOKEN". Such
// an entry must not be treated as a name, because names are printed and stored. A trailing "=" may be base64 padding rather
// than an assignment.
func mayBeSecret(entry string) bool {
	name := strings.TrimRight(entry, "=")
	if _, isSet := os.LookupEnv(name); isSet || strings.Contains(name, "=") {
		return false
	}
	if name == entry {
		return password.LooksSecret(name)
	}

	// Be stricter here: an empty assignment such as MyEtcdHost1= is valid base64 too, and its name may resemble a human-chosen
	// password.
	return len(entry)%4 == 0 && password.LooksRandom(name)
}

// inheritVariables fills in each --env NAME entry from firedrill's own environment. An empty value counts as missing, because
// that is how GitHub Actions passes a secret that a job is not allowed to read.
func (r *Runbook) inheritVariables() error {
	names := r.Variables()
	var env, missing []string
	for i, entry := range r.Options.Env {
		if strings.Contains(entry, "=") {
			env = append(env, entry)
			continue
		}
		if slices.Contains(names[i+1:], entry) { // the later entry wins
			continue
		}

		value := os.Getenv(entry)
		if value == "" {
			missing = append(missing, entry)
		}
		env = append(env, entry+"="+value)
		r.inherited = append(r.inherited, entry+"="+value)
	}

	if len(missing) > 0 {
		err := fmt.Errorf("--env: no value is set for %s in firedrill's environment", words.And(missing))
		return hint.Add(err, "export %s before you run firedrill; to pass an empty value, write --env %[1]s=", missing[0])
	}
	r.Options.Env = env
	return nil
}

// LearnSecrets tells a masker the secrets in the runbook's text and in its options.
func (r *Runbook) LearnSecrets(m *password.Masker) {
	r.Options.LearnSecrets(m, r.Source)
	LearnValues(m, r.inherited, nil)
}

// LearnGivenValues tells a masker the variables that come from firedrill's environment, and those of the other variables and of
// the lines of input that may be secret.
func (r *Runbook) LearnGivenValues(m *password.Masker, mayBeSecret func(value string) bool) {
	isPlain := func(value string) bool { return !r.Options.MaskValues && !mayBeSecret(value) }
	env := slices.DeleteFunc(slices.Clone(r.Options.Env), func(pair string) bool {
		_, value, _ := strings.Cut(pair, "=")
		return isPlain(value) && !slices.Contains(r.inherited, pair)
	})
	LearnValues(m, env, slices.DeleteFunc(slices.Clone(r.Options.Input), isPlain))
}

// LearnSecrets tells a masker the secrets in these options, and in the text of the runbook that gets them.
func (o Options) LearnSecrets(m *password.Masker, source string) {
	m.LearnScript(source, o.Args)
	m.LearnVariables(o.Env)
	m.LearnArguments(o.Input)
	LearnValues(m, nil, slices.DeleteFunc(slices.Clone(o.Input), func(line string) bool { return !isPassword(line) }))
	for name, value := range o.Set {
		m.LearnFile("", strings.Trim(name, "<>{}$")+"='"+strings.ReplaceAll(value, "'", "")+"'")
		m.LearnArguments([]string{value})
	}
	if o.MaskValues {
		LearnValues(m, o.Env, o.Input)
	}
}

// isPassword reports whether a line of input looks like a password, and unlike the ID of a member.
func isPassword(line string) bool {
	return password.LooksSecret(line) && !strings.Contains(line, " ") && strings.Trim(line, "0123456789abcdef") != ""
}

// LearnValues tells a masker that these variables, given as NAME=VALUE, and these lines of input are secret.
func LearnValues(m *password.Masker, env, input []string) {
	learn := func(name, value string) {
		m.LearnSecret(name, value)
		if quoted := words.Quote(value); strings.HasPrefix(quoted, `"`) { // the command that repeats a drill has it with escapes
			m.LearnSecret(name, quoted[1:len(quoted)-1])
		}
	}
	for _, line := range input {
		learn("", line)
	}
	for _, pair := range env {
		name, value, _ := strings.Cut(pair, "=")
		learn(name, value)
	}
}

// Variables returns the names in --env.
func (r *Runbook) Variables() (names []string) {
	for _, pair := range r.Options.Env {
		name, _, _ := strings.Cut(pair, "=")
		names = append(names, name)
	}
	return names
}
