package shellscan

import (
	"path"
	"slices"
	"strings"
)

// EngineCall is a parsed command line of Docker, Compose or a program with the same syntax.
type EngineCall struct {
	Engine  string // docker, podman or nerdctl
	Compose bool
	Verb    string  // the subcommand, such as "run" for both `docker run` and `docker container run`
	Global  Options // before the verb
	Options Options // after the verb
	// Operands follow the verb. For run, create and exec they are the image, the service or the container, and its command.
	Operands []string
}

// The flags of Docker and Compose, from their --help. globalValued and otherValued list flags that take a value. Most flags of
// `docker run` do, so runSwitches lists those that do not.
const (
	globalValued = "-H -c -f -l -n -p --ansi --config --context --env-file --file --host --log-level --namespace --parallel --profile " +
		"--progress --project-directory --project-name --tlscacert --tlscert --tlskey"
	runSwitches = "-P -T -d -i -q -t --build --detach --disable-content-trust --help --init --interactive --no-TTY --no-deps " +
		"--no-healthcheck --no-tty --oom-kill-disable --privileged --publish-all --quiet --quiet-pull --read-only --remove-orphans " +
		"--replace --rm --service-ports --sig-proxy --tty --use-aliases --use-api-socket"
	otherValued = "-s -t --attach --exit-code-from --filter --format --no-attach --platform --pull --restart --scale --signal --time --timeout --wait-timeout"
)

// ReadEngineCall parses a container engine's command line. ok is false for any other program.
func ReadEngineCall(argv []string) (c EngineCall, ok bool) {
	c.Engine, c.Compose = strings.CutSuffix(path.Base(argv[0]), "-compose")
	if !slices.Contains([]string{"docker", "podman", "nerdctl"}, c.Engine) {
		return EngineCall{}, false
	}
	for rest := argv[1:]; len(rest) > 0; rest = rest[1:] {
		switch arg := rest[0]; {
		case arg == "--":
		case strings.HasPrefix(arg, "-") && c.Verb == "":
			rest = c.Global.read(rest, among(globalValued))
		case strings.HasPrefix(arg, "-") && c.takesCommand():
			rest = c.Options.read(rest, func(flag string) bool { return !among(runSwitches)(flag) })
		case strings.HasPrefix(arg, "-") && c.Verb == "logs": // its -t takes no value
			rest = c.Options.read(rest, among("-n --since --tail --until"))
		case strings.HasPrefix(arg, "-"):
			rest = c.Options.read(rest, among(otherValued))
		case c.takesCommand() && isComputed(arg) && len(rest) > 1 && strings.HasPrefix(rest[1], "-") && !c.Options.Has("--entrypoint"): // a variable with flags
		case c.takesCommand():
			c.Operands = rest
			return c, true
		case c.Verb != "":
			c.Operands = append(c.Operands, arg)
		case arg == "compose":
			c.Compose = true
		case arg != "container" && !isComputed(arg):
			c.Verb = arg
		}
	}
	return c, true
}

func (c EngineCall) takesCommand() bool {
	return c.Verb == "run" || c.Verb == "exec" || (c.Verb == "create" && !c.Compose)
}

// isComputed reports whether a word begins with an expansion.
func isComputed(word string) bool { return strings.IndexAny(word, "$`"+Unknown) == 0 }

// Detached reports whether the call leaves its containers in the background.
func (c EngineCall) Detached() bool { return c.Options.Has("-d", "--detach", "--wait") }

// wrapping returns the command that exec or a foreground run executes in the container. ok is false for other calls, and if the
// image determines the program.
func (c EngineCall) wrapping(argv []string) (_ Wrapping, ok bool) {
	if len(c.Operands) == 0 || (c.Verb != "exec" && (c.Verb != "run" || c.Detached())) {
		return Wrapping{}, false
	}
	command := c.Operands[1:]
	if entrypoint := strings.Fields(c.Options.Value("--entrypoint")); len(entrypoint) == 1 {
		command = slices.Concat(entrypoint, command)
	} else if len(entrypoint) > 1 || len(command) == 0 || strings.HasPrefix(command[0], "-") {
		return Wrapping{}, false
	}
	return Wrapping{
		Name: path.Base(argv[0]), Own: argv[:len(argv)-len(command)], Options: c.Options, Argv: command,
		User: c.Options.Value("-u", "--user"), Container: c.Operands[0], kind: container,
	}, true
}

// Engine parses a call whose own program is Docker or Compose.
func (c Call) Engine() (EngineCall, bool) {
	return ReadEngineCall(append([]string{c.Program}, c.Args...))
}

// UsesDocker reports whether the call's program or one of its wrappers is Docker or Compose.
func (c Call) UsesDocker() bool {
	return slices.ContainsFunc(append([]string{c.Program}, c.Wrappers...), among("docker docker-compose"))
}

// isDetached reports whether the arguments of run or up leave the containers in the background.
func isDetached(args []string) bool {
	c, _ := ReadEngineCall(append([]string{"docker"}, args...))
	return c.Detached()
}

// setsPolicy reports whether the arguments of update give a restart policy that outlasts a reboot.
func setsPolicy(args []string) bool {
	return StartsAtBoot(Last(Values(args, "--restart")))
}

// StartsAtBoot reports whether dockerd starts a container with this restart policy after a reboot.
func StartsAtBoot(policy string) bool { return policy == "always" || policy == "unless-stopped" }
