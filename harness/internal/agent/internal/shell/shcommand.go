//go:build linux

package shell

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"syscall"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/interp"
	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/ctxio"
)

// maxDepth limits nested calls of sh, because nothing else would end a script that calls itself.
const maxDepth = 64

// invocation is how sh was called:
//
//	sh [OPTION]... -c TEXT [NAME [ARG]...]
//	sh [OPTION]... FILE [ARG]...
//	sh [OPTION]... [-s [ARG]...]
//
// The options are those of set(1): -o NAME, and the letters a, e, f, n, u and x, which can be combined. "+" instead of "-"
// turns an option off.
type invocation struct {
	options []string // arguments for set
	text    *string  // the script passed with -c
	file    string   // the script file; without file or text, standard input is read
	name    string   // $0, and what messages begin with
	params  []string
}

// optionNames are the options of -o.
var optionNames = []string{"allexport", "errexit", "noexec", "noglob", "nounset", "pipefail", "xtrace"}

func parseInvocation(args []string) (invocation, error) {
	inv := invocation{name: "sh"}
	var text, input bool
	for len(args) > 0 {
		arg := args[0]
		if arg == "-" || arg == "--" {
			args = args[1:]
			break
		}
		if len(arg) < 2 || (arg[0] != '-' && arg[0] != '+') {
			break
		}
		args = args[1:]
		sign := arg[:1]
		for _, letter := range arg[1:] {
			switch {
			case strings.ContainsRune("aefnux", letter):
				inv.options = append(inv.options, sign+string(letter))
			case letter == 'o':
				if len(args) == 0 || !slices.Contains(optionNames, args[0]) {
					return inv, unsupportedError(arg + " without one of " + strings.Join(optionNames, ", "))
				}
				inv.options = append(inv.options, sign+"o", args[0])
				args = args[1:]
			case letter == 'c' && sign == "-":
				text = true
			case letter == 's' && sign == "-":
				input = true
			default:
				return inv, unsupportedError("the option " + sign + string(letter))
			}
		}
	}
	switch {
	case text && len(args) == 0:
		return inv, usageError("-c takes a script")
	case text:
		inv.text = &args[0]
		args = args[1:]
		if len(args) > 0 {
			inv.name = args[0]
			args = args[1:]
		}
	case len(args) > 0 && !input:
		inv.file = args[0]
		inv.name = args[0]
		args = args[1:]
	}
	inv.params = args
	return inv, nil
}

// sh is the command sh. It runs our interpreter with the exported variables, even if the host's image has its own sh.
func (s *script) sh(ctx context.Context, c call) error {
	inv, err := parseInvocation(c.args)
	if err != nil {
		return err
	}
	if s.depth >= maxDepth {
		return usageError(fmt.Sprintf("scripts call each other %d deep, which is the limit", maxDepth))
	}
	hc := interp.HandlerCtx(ctx)
	stdin, ok := hc.Stdin.(*os.File)
	if !ok { // closed by the script: <&-
		if stdin, err = child.EmptyInput(); err != nil {
			return err
		}
		defer stdin.Close()
	}
	var main func(context.Context, *interp.Runner) error
	if inv.text == nil && inv.file == "" {
		main = func(ctx context.Context, r *interp.Runner) error { return readAndRun(ctx, r, stdin, c.stderr) }
	} else {
		file, err := inv.parse(ctx, c)
		if err != nil {
			fmt.Fprintln(c.stderr, err)
			return interp.ExitStatus(parseStatus(err))
		}
		main = func(ctx context.Context, r *interp.Runner) error { return r.Run(ctx, file) }
	}
	nested := &script{shell: s.shell, depth: s.depth + 1, argv: s.argv}
	code := nested.run(ctx, main, hc.Stderr,
		interp.Dir(hc.Dir), interp.Env(expand.ListEnviron(exported(hc.Env)...)),
		interp.Params(slices.Concat(inv.options, []string{"--"}, inv.params)...), interp.StdIO(stdin, hc.Stdout, hc.Stderr))
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case code != 0:
		return interp.ExitStatus(code)
	}
	return nil
}

// parse reads the whole script of -c or of a file, before any of it runs.
func (inv invocation) parse(ctx context.Context, c call) (*syntax.File, error) {
	if inv.text != nil {
		return parse(strings.NewReader(*inv.text), inv.name)
	}
	file, err := os.Open(c.path(inv.file))
	if err != nil {
		return nil, fmt.Errorf("sh: %w", err)
	}
	defer file.Close()
	script, err := parse(ctxio.Reader(ctx, file), inv.name)
	if unread := (*fs.PathError)(nil); errors.As(err, &unread) {
		err = fmt.Errorf("sh: %w", err)
	}
	return script, err
}

// ownScript reports whether the file at path has a #! line that names sh, and returns its options. Our sh runs such a script,
// whether or not the host has one.
func ownScript(path string) (options []string, ok bool) {
	file, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, false
	}
	defer file.Close()
	first, err := bufio.NewReaderSize(file, 256).ReadSlice('\n')
	line, marked := strings.CutPrefix(string(first), "#!")
	if err != nil || !marked {
		return nil, false
	}
	words := strings.Fields(line)
	if len(words) > 1 && words[0] == "/usr/bin/env" {
		words = words[1:]
	}
	if len(words) > 0 && slices.Contains([]string{"sh", "/bin/sh", "/usr/bin/sh"}, words[0]) {
		return words[1:], true
	}
	return nil, false
}

// parseStatus returns the exit status for a script that cannot be read or parsed.
func parseStatus(err error) int {
	var file *fs.PathError
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return exitNotFound
	case errors.As(err, &file):
		return exitNotRun
	}
	return exitUsage
}

// readAndRun runs a script from standard input, line by line. It does not read ahead, because the rest may be the input of
// one of the script's commands.
func readAndRun(ctx context.Context, r *interp.Runner, stdin io.Reader, stderr io.Writer) error {
	p := newParser()
	var misread error
	for stmts, err := range p.InteractiveSeq(&lineByLine{r: ctxio.Reader(ctx, stdin)}) {
		if err != nil {
			misread = err
			break
		}
		if p.Incomplete() {
			continue
		}
		for _, stmt := range stmts {
			declareAll(stmt)
			if err := r.Run(ctx, stmt); r.Exited() {
				return err
			}
		}
	}
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case misread != nil:
		fmt.Fprintf(stderr, "sh:%v\n", misread)
		return interp.ExitStatus(exitUsage)
	}
	// An implicit exit returns the last status and runs the trap.
	return r.Run(ctx, builtin("exit"))
}

// lineByLine reads a byte at a time, and adds a newline to a last line without one.
type lineByLine struct {
	r     io.Reader
	last  byte
	ended bool
}

func (l *lineByLine) Read(p []byte) (int, error) {
	if l.ended || len(p) == 0 {
		return 0, io.EOF
	}
	n, err := l.r.Read(p[:1])
	switch {
	case n > 0:
		l.last = p[0]
		return n, nil
	case errors.Is(err, io.EOF) && l.last != 0 && l.last != '\n':
		l.ended = true
		p[0] = '\n'
		return 1, nil
	}
	return n, err
}
