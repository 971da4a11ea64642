package staticpod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	variables "mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/interp"
	"mvdan.cc/sh/v3/syntax"
)

// ErrUnknownCommand says that a script may well start etcd under a kubelet, and that firedrill cannot tell how.
var ErrUnknownCommand = errors.New("whose effect is not known")

// unwrap follows `sh -c SCRIPT`, and gives the Pod the arguments and the variables of the etcd that the script starts.
// Then it returns context.Canceled. It runs no program and ignores redirections, so it refuses most other commands.
func (p *Pod) unwrap() error {
	at := slices.IndexFunc(p.Argv, func(word string) bool { return strings.HasPrefix(word, "-") && strings.Contains(word, "c") }) + 1
	text := p.Argv[min(at, len(p.Argv)-1)]
	script, err := syntax.NewParser().Parse(strings.NewReader(text), "")
	if err != nil {
		return err
	}
	for node := range syntax.Preorder(script) {
		if s, ok := node.(*syntax.Stmt); ok {
			if s.Background && !strings.Contains(text, "wait") {
				p.Flaw = "starts etcd in the background, so its container ends at once"
			}
			s.Redirs, s.Background = nil, false
		}
	}
	ctx, end := context.WithCancelCause(context.Background()) // unlike an error, its cause leaves a subshell
	call := func(ctx context.Context, args []string) ([]string, error) {
		if args[0] == "exec" && len(args) > 1 {
			args = args[1:]
		}
		if slices.Contains([]string{"nice", "ionice", "chrt", "taskset"}, args[0]) { // they only set the priority of a program
			args = args[max(0, slices.IndexFunc(args, func(word string) bool { return path.Base(word) == "etcd" })):]
		}
		switch {
		case args[0] == "set":
			return args, nil
		case path.Base(args[0]) == "etcd":
			p.Argv, p.Env = args, nil
			for name, v := range interp.HandlerCtx(ctx).Env.Each {
				if v.Exported && v.IsSet() {
					p.Env = append(p.Env, name+"="+v.String())
				}
			}
			end(nil)
		case !slices.Contains([]string{"exec", "echo", "ulimit", "umask", "mkdir", "chmod", "sleep", "wait"}, args[0]):
			end(fmt.Errorf("it runs %s, %w", args[0], ErrUnknownCommand))
		}
		return []string{":"}, nil
	}
	params := interp.Params(append([]string{"--"}, p.Argv[min(at+2, len(p.Argv)):]...)...)
	shell, _ := interp.New(interp.Env(variables.ListEnviron(p.Env...)), interp.Dir("/"), params, interp.CallHandler(call)) // these cannot fail
	end(cmp.Or(shell.Run(ctx, script), errors.New("it starts no etcd")))
	return context.Cause(ctx)
}
