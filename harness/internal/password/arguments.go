package password

import (
	"path"
	"slices"
	"strings"
	"unicode"
)

// argumentRule says where some programs take a password among their arguments.
type argumentRule struct {
	programs string // space-separated path.Match patterns
	password reader
}

// reader returns the password in arg, or "". The parameter before holds the preceding arguments.
type reader func(before []string, arg string) string

const minioClient = "mc mcli minio-*"

var (
	// argumentRules are the arguments that are always a password.
	argumentRules = []argumentRule{
		{"openssl", after("-k", "-K")},
		{"zip unzip ipmitool", after("-P")},
		{"7z 7z[arz] rar mysql mysql*[a-z] mariadb mariadb-*", joinedTo("-p")},
		{"docker podman az oc", inSubcommand("login", after("-p"))},
		{"mongo mongo*[a-z] ncftp*", after("-p")},
		{"redis-cli", after("-a")},
		{"snmp*", after("-c", "-A", "-X")},
		{"etcdctl", behind(":", after("-u"))},
		{"lftp", behind(",", after("-u"))},
		{"smbclient", behind("%", after("-U", "--user"))},
		{"smbclient", behind("%", joinedTo("-U"))},
		{"smbclient", wordAfterShare},
		{minioClient, inSubcommand("set", secretAfterURL)},
		{minioClient, inSubcommand("add", secretAfterURL)},
	}
	// doubtfulArguments are the arguments that are often a password.
	doubtfulArguments = []argumentRule{
		{"curl", userWithoutPassword},
		{"smbclient", secondOperand},
	}
)

// after returns a reader for the argument that follows one of these flags.
func after(flags ...string) reader {
	return func(before []string, arg string) string {
		if !slices.Contains(flags, previous(before, 1)) {
			return ""
		}
		return arg
	}
}

// joinedTo returns a reader for a value attached directly to its flag, as in -pSECRET.
func joinedTo(flag string) reader {
	return func(_ []string, arg string) string {
		if !strings.HasPrefix(arg, flag) {
			return ""
		}
		return arg[len(flag):]
	}
}

// behind returns a reader for the part of a login that follows the separator, as in USER:PASSWORD.
func behind(separator string, login reader) reader {
	return func(before []string, arg string) string {
		_, password, _ := strings.Cut(login(before, arg), separator)
		return password
	}
}

func inSubcommand(subcommand string, password reader) reader {
	return func(before []string, arg string) string {
		if found := password(before, arg); found != "" && slices.Contains(before, subcommand) {
			return found
		}
		return ""
	}
}

// secretAfterURL reads the last word of URL USER SECRET.
func secretAfterURL(before []string, arg string) string {
	url := previous(before, 2)
	isURL := strings.HasPrefix(url, "http") || (strings.HasPrefix(url, "$") && !slices.Contains([]string{"set", "add"}, previous(before, 3)))
	if !isURL || isFlag(previous(before, 1)) || isFlag(arg) {
		return ""
	}
	return arg
}

// wordAfterShare reads the second word of //HOST/SHARE PASSWORD. It ignores a variable in that position, which may hold flags.
func wordAfterShare(before []string, arg string) string {
	if !isShare(previous(before, 1)) || isFlag(arg) || strings.HasPrefix(arg, "$") {
		return ""
	}
	return arg
}

// secondOperand reads an operand after the share, also if -U USER stands between them.
func secondOperand(before []string, arg string) string {
	if len(before) == 3 && before[1] == "-U" {
		before = before[:1]
	}
	share := previous(before, 1)
	if isFlag(arg) || (!isShare(share) && (len(before) != 1 || isFlag(share))) {
		return ""
	}
	return arg
}

func isShare(arg string) bool { return strings.HasPrefix(arg, "//") || strings.HasPrefix(arg, `\\`) }

// userWithoutPassword reads KEY in "-u KEY:", because some services accept an API key as the user name.
func userWithoutPassword(before []string, arg string) string {
	login := strings.TrimPrefix(arg, "-u")
	followsFlag := isFlag(previous(before, 1)) && (strings.HasSuffix(previous(before, 1), "u") || previous(before, 1) == "--user")
	if user, password, ok := strings.Cut(login, ":"); ok && password == "" && (followsFlag || login != arg) {
		return user
	}
	return ""
}

// previous returns the nth argument from the end, or "".
func previous(args []string, n int) string {
	if n > len(args) {
		return ""
	}
	return args[len(args)-n]
}

func isFlag(arg string) bool { return strings.HasPrefix(arg, "-") }

// isFor reports whether a word names one of the rule's programs: by itself, by a path, or by a variable such as $ZIP.
func (r argumentRule) isFor(word string) bool {
	name := strings.ToLower(strings.Trim(path.Base(word), "${}"))
	for pattern := range strings.FieldsSeq(r.programs) {
		if ok, _ := path.Match(pattern, name); ok { // the patterns are valid
			return true
		}
	}
	return false
}

// namesProgram reports whether a word of a text begins like a program of the rules. It is much faster than parsing the text.
func namesProgram(text string, rules []argumentRule) bool {
	text = " " + strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return ' '
	}, text)
	for _, r := range rules {
		for pattern := range strings.FieldsSeq(r.programs) {
			if end := strings.IndexAny(pattern, "*[-"); end >= 0 {
				pattern = pattern[:end]
			}
			if strings.Contains(text, " "+pattern) {
				return true
			}
		}
	}
	return false
}

// passwordsIn returns the passwords that a rule finds in one of the file's commands. To get their offsets, it searches the
// source text for each parsed argument in turn. It skips an argument that is spelled differently in the source because of
// embedded quotes or backslashes.
func (f file) passwordsIn(c command, r argumentRule) (spans []span) {
	at := c.start
	skip := func(text string) bool {
		n := strings.Index(f.text[at:c.end], text)
		if n >= 0 {
			at += n + len(text)
		}
		return n >= 0
	}
	isInStep := skip(c.argv[0])
	args := c.argv[1:]
	for i, arg := range args {
		password := r.password(args[:i], arg)
		if prefix := arg[:strings.LastIndex(arg, password)]; prefix != "" {
			isInStep = skip(prefix)
		}
		switch {
		case password == "":
		case skip(password):
			spans = append(spans, span{at - len(password), at, whole})
		case isInStep:
			start, end := word(f.text, c.end-len(strings.TrimLeft(f.text[at:c.end], " ")), "")
			spans = append(spans, span{start, end, whole})
		}
	}
	return spans
}

// passwordArguments returns the passwords that the file's commands pass to their programs.
func (f file) passwordArguments() (spans []span) {
	for _, c := range f.commands() {
		for _, r := range argumentRules {
			if r.isFor(c.argv[0]) {
				spans = append(spans, f.passwordsIn(c, r)...)
			}
		}
	}
	return spans
}

// possibleArguments is like passwordArguments, but accepts a program's name in any position, such as inside a string or after a
// shell function. Its results are uncertain, because the word may instead name a host, a container or a directory.
func (f file) possibleArguments(rules []argumentRule) (spans []span) {
	for _, c := range f.looseCommands(rules) {
		for _, r := range rules {
			if i := slices.IndexFunc(c.argv, r.isFor); i >= 0 {
				spans = append(spans, f.passwordsIn(command{c.argv[i:], c.start, c.end}, r)...)
			}
		}
	}
	return spans
}
