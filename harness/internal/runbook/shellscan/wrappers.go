package shellscan

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// wrapper describes a program, such as sudo, that runs the command in its arguments. Its lists of flags are space-separated.
type wrapper struct {
	verb     string // the subcommand that runs a command, such as exec
	valued   string // the flags that take a value
	operands int    // the number of operands before the command, such as timeout's duration
	kind     wrapperKind
	never    string // the flags with which it runs no command
	script   string // the flags whose value is a script
	user     string // the flags whose value is the user
}

type wrapperKind int

const (
	plain     wrapperKind = iota
	tuner                 // it leaves the command's arguments, environment and user unchanged
	joiner                // it joins its arguments into a script
	shell                 // it reads a string, a file or its input
	sudoLike              // it runs the command as root, or as the user of a flag
	suLike                // it starts a shell as root, or as the user in its operand
	remote                // its operand is a host
	container             // its operand is a container or a pod
)

var (
	aShell  = wrapper{kind: shell, valued: "-o -O --rcfile --init-file"}
	podExec = wrapper{kind: container, verb: "exec", operands: 1, valued: "-c -n -s --container --namespace --context --kubeconfig --server --request-timeout"}
)

// wrappers is the table of wrappers. Docker and Compose are handled by ReadEngineCall instead.
var wrappers = map[string]wrapper{
	"builtin":  {},
	"busybox":  {},
	"chroot":   {operands: 1},
	"command":  {never: "-v -V"},
	"env":      {valued: "-u -C --unset --chdir"},
	"exec":     {valued: "-a"},
	"nsenter":  {valued: "-t --target"},
	"sshpass":  {valued: "-p -f -d -P"},
	"time":     {valued: "-f -o --format --output"},
	"timeout":  {valued: "-s -k --signal --kill-after", operands: 1},
	"xargs":    {valued: "-I -n -P -L -a -d -E -s --max-args --max-procs --arg-file --delimiter"},
	"eval":     {kind: joiner},
	"parallel": {kind: joiner, valued: "-j -P --jobs"},
	"watch":    {kind: joiner, valued: "-n --interval"},

	"choom":       {kind: tuner, valued: "-n --adjust"},
	"chrt":        {kind: tuner, valued: "-T -P -D", operands: 1, never: "-p --pid"},
	"flock":       {kind: tuner, valued: "-w -E -c --wait --timeout --conflict-exit-code --command", operands: 1, script: "-c --command"},
	"ionice":      {kind: tuner, valued: "-c -n --class --classdata", never: "-p --pid"},
	"nice":        {kind: tuner, valued: "-n --adjustment"},
	"nohup":       {kind: tuner},
	"numactl":     {kind: tuner, valued: "-i -m -N -C -p --interleave --membind --cpunodebind --physcpubind --preferred"},
	"prlimit":     {kind: tuner, never: "-p --pid"},
	"setsid":      {kind: tuner},
	"stdbuf":      {kind: tuner, valued: "-i -o -e --input --output --error"},
	"systemd-cat": {kind: tuner, valued: "-t -p --identifier --priority"},
	"taskset":     {kind: tuner, operands: 1, never: "-p --pid"},

	"sh": aShell, "ash": aShell, "bash": aShell, "dash": aShell, "ksh": aShell, "mksh": aShell, "zsh": aShell,

	"doas":    {kind: sudoLike, valued: "-u -C", user: "-u"},
	"sudo":    {kind: sudoLike, valued: "-u -g -p -C -D -T --user --group --prompt --chdir", user: "-u --user", never: "-e -l --edit --list"},
	"runuser": {kind: suLike, valued: "-u -g -G -s -c --user --group --shell --command", operands: 1, script: "-c --command", user: "-u --user"},
	"su":      {kind: suLike, valued: "-g -G -s -c --group --shell --command", operands: 1, script: "-c --command"},

	"ssh":       {kind: remote, valued: "-B -b -c -D -E -e -F -I -i -J -L -l -m -O -o -P -p -Q -R -S -W -w", operands: 1, user: "-l", never: "-G -N -O -Q -s -V -W"},
	"firedrill": {kind: remote, verb: "host exec", operands: 1},

	"crictl": {kind: container, verb: "exec", operands: 1, valued: "-r -c -e --runtime-endpoint --image-endpoint --config --timeout"},
	"k":      podExec, "kubectl": podExec, "oc": podExec,
}

// Wrapping is a parsed call of a wrapper. The wrapper runs at most one of Argv, Script, File and its standard input.
type Wrapping struct {
	Name string
	Own  []string // the wrapper's words before the command, with its name
	Options
	Env []string // the NAME=VALUE arguments of env and sudo

	Argv       []string
	Script     string
	File       string   // the script file passed to a shell
	ReadsInput bool     // a shell reads commands from its input
	Params     []string // a shell script's positional parameters, starting with $1

	User, Host, Container string

	kind     wrapperKind
	scriptAt int // the index of the script's first word in the command line; 0: there is no script
}

// Tunes reports whether the wrapper leaves the command's arguments, environment and user unchanged, as nice does.
func (w Wrapping) Tunes() bool { return w.kind == tuner }

// IsShell reports whether a program is a shell.
func IsShell(program string) bool { return wrappers[path.Base(program)].kind == shell }

// Unwrap parses the outermost wrapper of a command line. ok is false if the program is not a wrapper.
func Unwrap(argv []string) (_ Wrapping, ok bool) {
	if len(argv) == 0 {
		return Wrapping{}, false
	}
	if call, ok := ReadEngineCall(argv); ok {
		return call.wrapping(argv)
	}
	name := path.Base(argv[0])
	row, ok := wrappers[name]
	if !ok {
		return Wrapping{}, false
	}
	w := Wrapping{Name: name, kind: row.kind}
	operand, rest, ok := w.readOwn(row, argv)
	if !ok {
		return Wrapping{}, false
	}
	w.Own = argv[:len(argv)-len(rest)]
	w.User = w.Value(strings.Fields(row.user)...)
	switch row.kind {
	case sudoLike:
		w.User = cmp.Or(w.User, "root")
	case suLike:
		w.User = cmp.Or(w.User, operand, "root")
	case remote:
		at := strings.LastIndex(operand, "@")
		w.User = cmp.Or(w.User, operand[:max(at, 0)])
		w.Host = operand[at+1:]
	case container:
		w.Container = operand
	default:
	}
	if !w.Has(strings.Fields(row.never)...) {
		w.readCommand(row, rest)
	}
	return w, true
}

// readOwn reads the wrapper's own words, and returns its operand and the other words. ok is false for another subcommand.
func (w *Wrapping) readOwn(row wrapper, argv []string) (operand string, rest []string, ok bool) {
	verb := strings.Fields(row.verb)
	operands := row.operands
	ended := false // "--" has ended the flags
	for rest = argv[1:]; len(rest) > 0; rest = rest[1:] {
		switch arg := rest[0]; {
		case arg == "--" && !ended:
			ended = true
		case strings.HasPrefix(arg, "-") && !ended:
			rest = w.read(rest, among(row.valued))
			if slices.Contains(strings.Fields(row.script), w.Options[len(w.Options)-1].Flag) {
				w.scriptAt = len(argv) - len(rest)
			}
		case len(verb) > 0 && arg == verb[0]:
			verb = verb[1:]
		case len(verb) > 0 && !strings.HasPrefix(arg, "$"):
			return "", nil, false
		case len(verb) > 0: // a variable with flags
		case (w.Name == "env" || w.Name == "sudo") && isAssignment(arg):
			w.Env = append(w.Env, arg)
		case operands > 0 && (row.kind != suLike || !w.Has("-u", "--user")):
			operand = arg
			operands--
		default:
			return operand, rest, true
		}
	}
	return operand, nil, len(verb) == 0
}

// readCommand reads the words after the wrapper's own.
func (w *Wrapping) readCommand(row wrapper, rest []string) {
	switch script := strings.Fields(row.script); {
	case w.Has(script...):
		w.Script = w.Value(script...)
	case row.kind == shell && w.Has("-n", "--version"): // it only parses
	case row.kind == shell && w.Has("-c") && len(rest) > 0:
		w.Script = rest[0]
		w.Params = rest[min(2, len(rest)):]
		w.scriptAt = len(w.Own)
	case row.kind == shell && !w.Has("-s") && len(rest) > 0:
		w.File = rest[0]
		w.Params = rest[1:]
	case row.kind == shell:
		w.ReadsInput = true
		w.Params = rest
	case len(rest) == 0:
		w.ReadsInput = row.kind == suLike || (row.kind == sudoLike && w.Has("-i", "-s", "--login", "--shell")) || (w.Host != "" && !w.Has("-f", "-n"))
	case row.kind == joiner, w.Name == "ssh":
		w.Script = strings.Join(rest, " ")
		w.scriptAt = len(w.Own)
	default:
		w.Argv = rest
	}
}

func isAssignment(arg string) bool {
	name, _, ok := strings.Cut(arg, "=")
	return ok && syntax.ValidName(name)
}

// findActions returns the commands after each -exec of find, with found in the place of {}.
func findActions(args []string, found string) (commands [][]string) {
	from := 0
	for i, arg := range args {
		switch {
		case arg == "-exec" || arg == "-execdir":
			from = i + 1
		case from > 0 && (arg == ";" || arg == "+"):
			commands = append(commands, replaced(args[from:i], "{}", found))
			from = 0
		}
	}
	return commands
}
