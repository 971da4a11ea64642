package drill

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var (
	// settingName captures the name in a line such as NAME=VALUE, NAME: VALUE or "NAME": VALUE.
	settingName = lazyregexp.New(`^[\s{-]*(?:(?:export|readonly) +)?"?([A-Z][A-Z\d_]+|[a-z][a-z_.-]+)"? ?(?:=[^=]|: )`)
	flagList    = lazyregexp.New(`(^|[\s"'])--[a-z]{3}`)
	// assignment matches a line of a script that sets a variable.
	assignment = lazyregexp.New(`^\s*((export|readonly|declare( +-\w+)*) +)?\w+=`)
	// codeFile matches the text of a script, or of a file with Ansible's tasks. An account may have a name and a shell too,
	// but a task's name is a sentence, and its shell has arguments.
	codeFile = lazyregexp.New(`^#!|(?m)^(function +)?[\w:-]+ *\(\)|^(?:- |- name: .*\n(?:  .*\n)*?  )` +
		`(block|include_\w+|import_\w+|(ansible|community)\.[\w.]+):|^- hosts:|^- name: \S+ [^\s#].*\n(?:  .*\n)*?  ` +
		`((tasks|when|register|become|delegate_to|command|systemd|service|copy|file|template|stat|uri|wait_for|set_fact|debug|assert|fail):|shell: ([|>]|[^\s{]+ [^\s#]))`)

	variableUse = lazyregexp.New(`\$\{?[A-Z_]+\b`)
	// plainPath captures a path of ordinary names, also after a variable or in a bucket. The path of a web address does not match.
	plainPath = lazyregexp.New(`(?:^|[\s="'}]|\$\w+|\w:|s3:/)((?:/[A-Z]?[a-z\d._-]+)+)/?(?:[\s"';,):]|$)`)
	// serverName captures a host's name in a URL, under a usual domain, or in a setting that is named like a host.
	serverName = lazyregexp.New(`://(?:[^\s/@]*@)?([a-z\d.-]+)(?::\d+)?(?:[/\s"',]|$)|` +
		`\b([a-z\d][a-z\d.-]*\.(?:com|net|org|io|internal|local|lan|corp|example|invalid))\b|` +
		`(?i:host|hostname|server|node|endpoint)[sS]?"? ?[=:] *["']?([a-z][a-z\d.-]*)(?:[\s"',:]|$)`)
)

// learnFile learns from one of the user's files besides the runbook. The code in a script or in Ansible's tasks is learned, except
// for the words that look like a secret, and the passwords. Any other line may be a setting: its value is denied, and only
// its name, its paths and its servers are learned.
func (v vocabulary) learnFile(path, text string) {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	if !analyzed(v, text, "is code", codeFile.MatchString) {
		isUnit := strings.Contains(text, "[Service]") || strings.Contains(text, "[Unit]")
		for _, line := range lines {
			v.learnNames(line)
			if at := strings.IndexAny(line, "=:"); (at >= 0 || len(lines) == 1) && (!isUnit || strings.HasPrefix(line, "Environment=")) {
				v.denyValue(line[at+1:])
			}
		}
		return
	}

	isInCode := false // the line belongs to the function or the task that the last line without indentation has opened
	for i, masked := range strings.Split(v.passwords.Source(path, strings.TrimSpace(text)), "\n") {
		if line := strings.TrimRight(lines[i], " \r"); line != "" && !strings.ContainsAny(line[:1], " \t#") {
			isInCode = strings.HasSuffix(line, "{") || strings.HasPrefix(line, "- ")
		}
		switch name := assignment.FindString(masked); {
		case name != "" && !isInCode && !strings.Contains(masked, "$("):
			v.learnNames(masked)
			v.denyValue(lines[i][len(name):])
		case masked != lines[i]:
			v.filter.Deny(lines[i])
			fallthrough
		default:
			v.filter.Learn(analyzed(v, masked, "without suspects", password.WithoutSuspects))
		}
	}
}

// denyValue denies the value of a setting, unless it is a command or a list of flags.
func (v vocabulary) denyValue(value string) {
	if !flagList.MatchString(value) {
		v.filter.Deny(value)
	}
}

func (v vocabulary) learnNames(line string) { v.filter.Learn(analyzed(v, line, "names", namesIn)...) }

// namesIn returns the setting, the paths, the servers and the variables that a line names.
func namesIn(line string) []string {
	if !strings.ContainsAny(line, "/.=:") {
		return nil
	}
	names := variableUse.FindAllString(line, -1)
	for _, pattern := range []*lazyregexp.Regexp{settingName, plainPath, serverName} {
		for _, found := range pattern.FindAllStringSubmatch(line, -1) {
			if name := strings.Join(found[1:], ""); !password.LooksRandom(name) {
				names = append(names, name)
			}
		}
	}
	return names
}
