package password

import (
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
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

// command is a program with its arguments. start and end are the offsets of its text in the file.
type command struct {
	argv       []string
	start, end int
}

var (
	// logicalLine matches a line with the lines that continue it: after a backslash, or within a list.
	logicalLine = lazyregexp.New(`(?:\\\n|[,(\[]\n|.)+`)
	// beforeCommand matches the text before the command of a comment, a shell trace, a unit or a crontab.
	beforeCommand = lazyregexp.New(`^\s*(#+|\++ |Exec\w+=[-+!:]*|(@\w+|[\d*]\S*(\s+\S+){4})(\s+root\b)?)`)
)

// commands returns the commands that a file runs, and those that it has in comments. It may leave out those without a rule.
func (f file) commands() (commands []command) {
	if !namesProgram(f.text, argumentRules) {
		return nil
	}
	switch f.language {
	case shell:
		commands = f.commandsBetween(0, len(f.text))
	case program:
		commands = f.commandsInLiterals()
	case fragment:
		f.text = strings.ReplaceAll(f.text, argQuote, "'")
	case data:
	}
	for _, line := range f.linesWithProgram(argumentRules) {
		prefix := beforeCommand.FindString(f.text[line[0]:line[1]])
		if prefix != "" || f.language == data || f.language == fragment {
			commands = append(commands, f.commandsBetween(line[0]+len(prefix), line[1])...)
		}
	}
	return commands
}

// linesWithProgram returns the offsets of the logical lines that name a program of the rules.
func (f file) linesWithProgram(rules []argumentRule) [][]int {
	if !namesProgram(f.text, rules) {
		return nil
	}
	return slices.DeleteFunc(logicalLine.FindAllStringIndex(f.text, -1), func(line []int) bool {
		return !namesProgram(f.text[line[0]:line[1]], rules)
	})
}

// commandsBetween reads a part of the file as a shell script.
func (f file) commandsBetween(start, end int) (commands []command) {
	var lines []span // each span includes the line's continuation lines
	for line := range strings.Lines(f.text[start:end] + "\n") {
		lines = append(lines, span{start: start, end: min(end, start+len(line))})
		start = lines[len(lines)-1].end
	}
	for i := len(lines) - 2; i >= 0; i-- {
		if strings.HasSuffix(f.value(lines[i]), "\\\n") {
			lines[i].end = lines[i+1].end
		}
	}
	line := func(number int) span { return lines[min(max(number, 1), len(lines))-1] }
	runsArguments := map[string]bool{} // the shell functions that run their arguments, such as retry
	for _, call := range shellscan.Calls(f.text[lines[0].start:end]) {
		c := command{argvOf(call), line(call.Line).start, line(call.Line + strings.Count(call.Text, "\n")).end}
		c.start += max(0, strings.Index(f.text[c.start:c.end], call.Text))
		commands = append(commands, c)
		if call.Function != "" && call.Path == "$@" {
			runsArguments[call.Function] = true
		}
		if runsArguments[call.Path] {
			for _, inner := range shellscan.Of(withoutNumbers(call.Args)) {
				commands = append(commands, command{argvOf(inner), c.start, c.end})
			}
		}
	}
	return commands
}

// withoutNumbers returns the arguments after the leading numbers, as in `retry 3 mysqldump`.
func withoutNumbers(args []string) []string {
	for len(args) > 0 && strings.Trim(args[0], "0123456789") == "" {
		args = args[1:]
	}
	return args
}

func argvOf(call shellscan.Call) []string { return append([]string{call.Path}, call.Args...) }

// commandsInLiterals returns the commands in a non-shell program. It parses each string literal as a shell script, and each
// list of strings as an argument list.
func (f file) commandsInLiterals() (commands []command) {
	lists := map[int]*command{} // keyed by the offset of the opening bracket
	for _, l := range f.literals {
		if f.text[l.start] == '#' {
			continue
		}
		text := strings.Trim(f.value(l.span), f.text[l.start:l.start+1])
		start := l.start + strings.Index(f.value(l.span), text)
		commands = append(commands, f.commandsBetween(start, start+len(text))...)
		if lists[l.bracket] == nil {
			lists[l.bracket] = &command{start: l.start, end: l.start}
		}
		list := lists[l.bracket]
		if strings.Trim(f.text[list.end:l.start], ", \t\r\n") != "" {
			list.argv = append(list.argv, "") // an element that is computed
		}
		list.argv = append(list.argv, text)
		list.end = l.end
	}
	for _, list := range lists {
		for _, call := range shellscan.Of(list.argv) {
			commands = append(commands, command{argvOf(call), list.start, list.end})
		}
	}
	return commands
}

// punctuation removes the quotes of a command in any language, and separates the elements of a list.
var punctuation = strings.NewReplacer(`",`, " ", `',`, " ", `\"`, "", `"`, "", `'`, "", "\\\n", " ", "`", " ", "(", " ", "[", " ", "]", " ", "=", " ")

// looseCommands splits the lines that name a program of the rules into commands and words. It ignores quotes, because the text
// may be in any language.
func (f file) looseCommands(rules []argumentRule) (commands []command) {
	for _, line := range f.linesWithProgram(rules) {
		at := line[0]
		for text := range strings.FieldsFuncSeq(f.text[line[0]:line[1]], func(r rune) bool { return strings.ContainsRune(";|&<>", r) }) {
			at += strings.Index(f.text[at:], text)
			commands = append(commands, command{strings.Fields(punctuation.Replace(text)), at, at + len(text)})
			at += len(text)
		}
	}
	return commands
}
