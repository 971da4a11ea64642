package lack

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// The shell's ways to treat the result of a command.
var (
	ignoresFailure = lazyregexp.New(`\|\|\s*(true\b|:)`)
	usesOutput     = lazyregexp.New(`(=\(?| in )"?(\$\(|` + "`" + `)|< <\(|\|\s*(while|xargs) `)
	discardsOutput = lazyregexp.New(`(>|-o)\s*(/dev/null|&\d)`)
)

// The ways to reach another machine, other than to send it a message.
var (
	curlDownloads = lazyregexp.New(`\bcurl\b.*( -\w*[oO]\b| --output| >| \| )`)
	copiesOrRuns  = lazyregexp.New(`\b(ssh|scp|sftp|rsync|wget) `)
)

// Programs and subcommands that cannot be a part of etcd's recovery. Only a whole name counts, because a program such as
// restore-and-report may do anything.
var (
	mailers  = strings.Fields("mail mailx msmtp mutt notify-send sendmail")
	viewers  = strings.Fields("dig figlet host htop iostat ll netstat nslookup telnet tree")
	readOnly = strings.Fields("check-expiration info list logs ls ps status version --list --status --version")
)

// Clients of Kubernetes reach etcd only by these subcommands.
var (
	apiClients = strings.Fields("kubectl oc helm kube-apiserver")
	entersPod  = strings.Fields("exec cp debug rsh")
)

// mayBeNeeded reports whether a recovery may have depended on a command that could not run. The effects of such a command
// cannot be observed, so it counts unless its words show that it was harmless. args are its arguments, if they were seen,
// and text is the lines that called it.
func mayBeNeeded(l harness.Lack, args, text string) bool {
	if ignoresFailure.MatchString(text) || ignoresFailure.MatchString(args) {
		return false
	}
	switch l.Kind {
	case harness.LacksProgram, harness.LacksPrivilege, harness.LacksPythonModule:
		name := path.Base(l.Name)
		if args == "" {
			args, _ = afterName(text, name)
		}
		return usesOutput.MatchString(text) || mayChangeHosts(name, args)
	case harness.LacksNetwork:
		if _, byCurl := afterName(text, "curl"); byCurl {
			return usesOutput.MatchString(text) || curlDownloads.MatchString(discardsOutput.ReplaceAllString(text, ""))
		}
		return l.Name != repository && copiesOrRuns.MatchString(text) // a package is missed again when its program is called
	case harness.LacksFile:
		return !credentials.MatchString(l.Name) && !ofKubeadm.MatchString(l.Name)
	default:
		return false
	}
}

func mayChangeHosts(program, args string) bool {
	if slices.Contains(apiClients, program) {
		return hasWord(args, entersPod)
	}
	return !slices.Contains(mailers, program) && !slices.Contains(viewers, program) && !hasWord(args, readOnly)
}

// hasWord reports whether a command of a shell or of Python has one of these words.
func hasWord(command string, wanted []string) bool {
	all := strings.FieldsFunc(command, func(r rune) bool { return strings.ContainsRune(" \t\n'\"`\\,;|&()[]", r) })
	return slices.ContainsFunc(all, func(word string) bool { return slices.Contains(wanted, word) })
}
