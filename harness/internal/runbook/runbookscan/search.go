package runbookscan

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// comment matches a line's comment in most languages.
	comment = lazyregexp.New(`(^|\s)(#|//\s).*`)
	// docstring matches Python's documentation, which begins a line.
	docstring = lazyregexp.New(`(?ms)^[ \t]*""".*?"""`)
	// message matches a line that only prints.
	message = lazyregexp.New(`^\s*(echo|printf?|puts|console\.log|log(ger|ging)?\.\w+)\b[^;|&]*;?$`)
	// commandWord matches a word where a command may begin: at the start of a line or of a string, or after an operator.
	commandWord = lazyregexp.New("(?:^|[\"'`|;&({]|: )\\s*(?:sudo\\s+)?(?:[\\w./]*/)?([\\w.-]+)")
	// library matches the use of a library that logs in to other machines.
	library = lazyregexp.New(`^\s*(?:import|from|use|require)\s+['"]?(paramiko|fabric|asyncssh|ansible_runner|Net::(?:Open)?SSH|net/ssh)\b`)
	// firedrillWord matches the program's name, and not a longer name that has it.
	firedrillWord = lazyregexp.New(`(^|[^\w-])firedrill($|[^\w./-])`)
)

// ordinaryWords are names of programs that are also common in messages and as names of variables.
var ordinaryWords = []string{"service", "salt", "knife", "reboot", "shutdown", "halt"}

// search looks for risky keywords in a file that cannot be parsed. Keywords do not show on which machine a path is used, so
// etcd's paths count as risks only if the file never mentions firedrill.
func (s *scanner) search(file *shellscan.Script) {
	text := docstring.ReplaceAllStringFunc(file.Text, func(doc string) string { return strings.Repeat("\n", strings.Count(doc, "\n")) })
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = comment.ReplaceAllString(line, "")
		if message.MatchString(lines[i]) {
			lines[i] = ""
		}
	}
	calls := slices.ContainsFunc(lines, firedrillWord.MatchString) && s.firstStarter() == nil // a starter's messages name firedrill
	s.found.CallsFiredrill = s.found.CallsFiredrill || calls
	for i, line := range lines {
		if firedrillWord.MatchString(line) {
			continue
		}
		for _, match := range commandWord.FindAllStringSubmatch(line, -1) {
			if name := match[1]; programs[name] != "" && !slices.Contains(ordinaryWords, name) {
				s.record(file, i+1, name+" "+programs[name])
			}
		}
		if match := library.FindStringSubmatch(line); match != nil {
			s.record(file, i+1, match[1]+" "+reachesMachines)
		}
		for _, path := range etcdPaths {
			if !calls && strings.Contains(line, path) {
				s.record(file, i+1, "the line refers to this machine's "+path)
			}
		}
	}
}
