package etcdhelp

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Programs queries one version of etcd, etcdctl and etcdutl for their commands and flags.
type Programs struct {
	Version string
	Err     error // the error of a failed query; once set, nothing is reported as missing

	run     func(context.Context, ...string) (string, error)
	answers map[string]string // cached output, by command line
	absent  map[string]bool   // by program
}

var (
	versionLine = lazyregexp.New(`(?m)^etcd Version: (\S+)`)
	plainName   = lazyregexp.New(`^[a-z][\w-]*$`)
	// commandList matches "COMMANDS:" up to etcd 3.6, and cobra's headings such as "Available Commands:".
	commandList = lazyregexp.New(`(?im)^(?:\w.*)?commands:?\n((?:[ \t]+\S.*\n)+)`)
)

// New queries etcd's version. run executes one of the programs: see realhost.Images.Etcd.
func New(ctx context.Context, run func(context.Context, ...string) (string, error)) *Programs {
	p := &Programs{run: run, answers: map[string]string{}, absent: map[string]bool{}}
	output, err := run(ctx, "etcd", "--version")
	switch match := versionLine.FindStringSubmatch(output); {
	case err != nil:
		p.Err = err
	case match == nil:
		p.Err = fmt.Errorf("etcd --version prints %q", words.FirstLine(output))
	default:
		p.Version = match[1]
	}
	return p
}

// ask returns the output of a command with more arguments.
func (p *Programs) ask(ctx context.Context, command []string, args ...string) string {
	argv := slices.Concat(command, args)
	question := strings.Join(argv, " ")
	if answer, asked := p.answers[question]; asked || p.Err != nil {
		return answer
	}
	answer, err := p.run(ctx, argv...)
	if errors.Is(err, fs.ErrNotExist) {
		p.absent[argv[0]] = true
	} else if err != nil {
		p.Err = fmt.Errorf("%s failed: %w", question, err)
	}
	p.answers[question] = answer
	return answer
}

// Lacks returns the parts of a command line that this version does not support, such as "etcdutl", "etcdctl snapshot restore"
// or "etcd --enable-v2". It skips words that cannot be command or flag names.
func (p *Programs) Lacks(ctx context.Context, program string, args []string) (missing []string) {
	if end := slices.Index(args, "--"); end >= 0 {
		args = args[:end]
	}
	command := []string{program}
	p.ask(ctx, command, "--help")
	switch {
	case p.absent[program]:
		return command
	case program != "etcd":
		var unknown string
		command, unknown = p.resolve(ctx, program, args)
		if unknown != "" {
			return []string{strings.Join(append(command, unknown), " ")}
		}
		if len(p.subcommands(ctx, command)) > 0 && len(args) > 1 {
			return nil // the subcommand is only known at run time, so its flags cannot be checked
		}
	case len(args) > 0 && plainName.MatchString(args[0]):
		return nil // the gateway and the proxy have flags of their own
	}
	for _, arg := range args {
		flag, _, _ := strings.Cut(arg, "=")
		if name, long := strings.CutPrefix(flag, "--"); long && plainName.MatchString(name) && !p.hasFlag(ctx, command, flag) {
			missing = append(missing, strings.Join(command, " ")+" "+flag)
		}
	}
	return missing
}

// resolve returns the program with the subcommands that the arguments name, and the first subcommand that it lacks.
func (p *Programs) resolve(ctx context.Context, program string, args []string) (command []string, unknown string) {
	command = []string{program}
	for i, arg := range args {
		names := p.subcommands(ctx, command)
		if len(names) == 0 {
			break
		}
		at := slices.IndexFunc(names, func(name string) bool { return strings.HasPrefix(name, arg) }) // both tools take prefixes
		switch {
		case !plainName.MatchString(arg):
		case slices.Contains(names, arg):
			command = append(command, arg)
		case i > 0 && mayTakeValue(args[i-1]):
		case at >= 0:
			command = append(command, names[at])
		case !slices.ContainsFunc(args[:i], isComputed) || (len(command) > 1 && !isComputed(args[i-1])):
			return command, arg
		}
	}
	return command, ""
}

func mayTakeValue(arg string) bool { return strings.HasPrefix(arg, "-") && !strings.Contains(arg, "=") }

// isComputed reports whether an argument may stand for any words, such as a subcommand.
func isComputed(arg string) bool { return arg == shellscan.Unknown }

// subcommands returns the names in a command's help. Older versions list them with their parents, as "snapshot save".
func (p *Programs) subcommands(ctx context.Context, command []string) (names []string) {
	parents := strings.Join(command[1:], " ") + " "
	for _, list := range commandList.FindAllStringSubmatch(p.ask(ctx, command, "--help"), -1) {
		for line := range strings.Lines(list[1]) {
			names = append(names, strings.Fields(strings.TrimPrefix(strings.TrimSpace(line), parents))[0])
		}
	}
	return names
}

// hasFlag reports whether a command accepts a flag. If the help text does not list the flag, hasFlag tries it, because some
// flags are hidden.
func (p *Programs) hasFlag(ctx context.Context, command []string, flag string) bool {
	if lazyregexp.New(`(?m)^\s*(-\w, )?` + flag + `[\s=\[]`).MatchString(p.ask(ctx, command, "--help")) {
		return true
	}
	if command[0] == "etcd" { // parsing stops at --help; "=" keeps the flag from consuming --help as its value
		return !strings.Contains(p.ask(ctx, command, flag+"=", "--help"), "flag provided but not defined")
	}
	// A flag of the program itself is inherited by all its commands, so one question serves them all.
	unknown := func(command []string) bool {
		return strings.Contains(p.ask(ctx, command, "--help", flag), "unknown flag")
	}
	return !unknown(command[:1]) || !unknown(command)
}
