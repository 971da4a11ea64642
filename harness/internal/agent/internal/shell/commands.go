//go:build linux

package shell

import (
	"bufio"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/u-root/u-root/pkg/core"
	"github.com/u-root/u-root/pkg/core/base64"
	"github.com/u-root/u-root/pkg/core/chmod"
	"github.com/u-root/u-root/pkg/core/mktemp"
	"github.com/u-root/u-root/pkg/core/shasum"
	"github.com/u-root/u-root/pkg/core/touch"
	"golang.org/x/sys/unix"
	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/interp"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/ctxio"
)

// command is one of our own commands, which run inside the agent. Its error is printed after its name. The exit status is 1,
// or 2 for a usageError, or the value of an interp.ExitStatus.
type command func(ctx context.Context, c call) error

// call is one call of a command.
type call struct {
	args           []string // without the command's name
	dir            string   // working directory, absolute
	env            expand.Environ
	stdin          io.Reader
	stdout, stderr io.Writer
	exec           func(ctx context.Context, args []string) error // runs another command
}

// path resolves an argument against the working directory.
func (c call) path(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(c.dir, name)
}

// usageError says that a command was called wrongly.
type usageError string

func (e usageError) Error() string { return string(e) }

// commands lists the built-in commands. The other built-ins, kill, pidof, sh and sync, are methods of script.
//
// The implementations from u-root are used only where their exit status is reliable, because a failed step must not look
// successful. In u-root, cp, find, ls, mkdir, mv and rm exit with 0 after a failure; mv cannot cross file systems; cat reports
// a closed pipe as an error; find and tar do not accept the arguments in documented procedures; and xargs outlives the script.
var commands = map[string]command{
	"base64":    fromURoot(base64.New),
	"cat":       concatenate,
	"chmod":     changeMode,
	"cmp":       compare,
	"cp":        copyFiles,
	"find":      findFiles,
	"gzip":      zipFiles,
	"gunzip":    unzipFiles,
	"ls":        listFiles,
	"mkdir":     makeDirs,
	"mktemp":    fromURoot(mktemp.New),
	"mv":        moveFiles,
	"rm":        removeFiles,
	"sha256sum": checksum,
	"shasum":    fromURoot(shasum.New),
	"sleep":     sleep,
	"tar":       tarFiles,
	"touch":     fromURoot(touch.New),
	"wget":      getURL,
	"xargs":     runXargs,

	"firedrill-age":    ageMember,
	"firedrill-damage": damageFile,
	"firedrill-merge":  mergeIntoMember,
}

// fromURoot adapts a command of u-root.
func fromURoot(newCommand func() core.Command) command {
	return func(ctx context.Context, c call) error {
		cmd := newCommand()
		cmd.SetIO(c.stdin, c.stdout, c.stderr)
		cmd.SetWorkingDir(c.dir)
		cmd.SetLookupEnv(func(name string) (string, bool) {
			v := c.env.Get(name)
			return v.String(), v.IsSet()
		})
		return cmd.RunContext(ctx, c.args...)
	}
}

// changeMode is u-root's chmod with the short form of --recursive.
func changeMode(ctx context.Context, c call) error {
	if len(c.args) > 0 && c.args[0] == "-R" {
		c.args = append([]string{"--recursive"}, c.args[1:]...)
	}
	return fromURoot(chmod.New)(ctx, c)
}

// eachInput calls read with each file in the arguments. "-", or no argument, means standard input.
func (c call) eachInput(ctx context.Context, read func(r io.Reader, name string) error) error {
	if len(c.args) == 0 {
		return read(c.stdin, "-")
	}
	var errs []error
	for _, name := range c.args {
		if name == "-" {
			errs = append(errs, read(c.stdin, name))
			continue
		}
		file, err := os.Open(c.path(name))
		if err == nil {
			err = errors.Join(read(ctxio.Reader(ctx, file), name), file.Close())
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// concatenate is cat [FILE…].
func concatenate(ctx context.Context, c call) error {
	return c.eachInput(ctx, func(r io.Reader, _ string) error {
		_, err := io.Copy(c.stdout, r)
		return err
	})
}

// sleep implements sleep(1). Each argument is a decimal number with an optional unit s, m or h. The durations are added up.
func sleep(ctx context.Context, c call) error {
	if len(c.args) == 0 {
		return usageError("sleep SECONDS")
	}
	var total time.Duration
	for _, arg := range c.args {
		text := arg
		if !strings.ContainsAny(arg[max(0, len(arg)-1):], "smh") {
			text += "s"
		}
		d, err := time.ParseDuration(text)
		if err != nil || d < 0 {
			return usageError(fmt.Sprintf("%q is not a time", arg))
		}
		total += d
	}
	select {
	case <-time.After(total):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// syncDisk implements sync. It flushes only the host's file system, not every file system of the underlying machine.
func (s *script) syncDisk(_ context.Context, c call) error {
	if err := s.shell.SyncDisk(); err != nil {
		return err
	}
	if len(c.args) > 0 {
		return usageError("it takes no arguments")
	}
	root, err := os.Open("/")
	if err != nil {
		return err
	}
	defer root.Close()
	return unix.Syncfs(int(root.Fd()))
}

// compare implements cmp [-s] FILE FILE. The exit status is 0 if the files are equal, 1 if they differ, and 2 on error.
func compare(ctx context.Context, c call) error {
	silent := len(c.args) > 0 && c.args[0] == "-s"
	if silent {
		c.args = c.args[1:]
	}
	if len(c.args) != 2 {
		return usageError("cmp [-s] FILE FILE")
	}
	var files [2]*os.File
	for i, name := range c.args {
		file, err := os.Open(c.path(name))
		if err != nil {
			return usageError(err.Error())
		}
		defer file.Close()
		files[i] = file
	}
	one := bufio.NewReader(ctxio.Reader(ctx, files[0]))
	other := bufio.NewReader(ctxio.Reader(ctx, files[1]))
	for at := 1; ; at++ {
		a, errA := one.ReadByte()
		b, errB := other.ReadByte()
		endA := errors.Is(errA, io.EOF)
		endB := errors.Is(errB, io.EOF)
		switch {
		case (errA != nil && !endA) || (errB != nil && !endB):
			return usageError(errors.Join(errA, errB).Error())
		case endA && endB:
			return nil
		case a == b && endA == endB:
			continue
		}
		if !silent {
			fmt.Fprintf(c.stdout, "%s %s differ: byte %d\n", c.args[0], c.args[1], at)
		}
		return interp.ExitStatus(1)
	}
}

// checksum is sha256sum without options.
func checksum(ctx context.Context, c call) error {
	for _, name := range c.args {
		if strings.HasPrefix(name, "-") {
			return usageError("there is no option " + name)
		}
	}
	return c.eachInput(ctx, func(r io.Reader, name string) error {
		hash := sha256.New()
		if _, err := io.Copy(hash, r); err != nil {
			return err
		}
		_, err := fmt.Fprintf(c.stdout, "%x  %s\n", hash.Sum(nil), name)
		return err
	})
}

// runXargs implements xargs [-0] [-r] [-n N] COMMAND [ARG]…. Input is split at white space, or at NUL bytes with -0. Empty
// input runs nothing, even without -r.
func runXargs(ctx context.Context, c call) error {
	maxArgs := 5000
	zero := false
	args := c.args
	for len(args) > 0 && strings.HasPrefix(args[0], "-") {
		switch {
		case args[0] == "-0":
			zero = true
		case args[0] == "-r":
		case args[0] == "-n" && len(args) > 1:
			n, err := strconv.Atoi(args[1])
			if err != nil || n < 1 {
				return usageError(fmt.Sprintf("-n %s: not a number above 0", args[1]))
			}
			maxArgs = n
			args = args[1:]
		default:
			return usageError("there is no option " + args[0])
		}
		args = args[1:]
	}
	if len(args) == 0 {
		args = []string{"echo"}
	}
	text, err := io.ReadAll(c.stdin)
	if err != nil {
		return err
	}
	items := strings.Fields(string(text))
	if zero {
		items = strings.Split(strings.TrimSuffix(string(text), "\x00"), "\x00")
		if len(text) == 0 {
			items = nil
		}
	}
	failed := false
	for batch := range slices.Chunk(items, maxArgs) {
		err := c.exec(ctx, slices.Concat(args, batch))
		if err != nil && !errors.As(err, new(interp.ExitStatus)) {
			return err
		}
		failed = failed || err != nil
	}
	if failed {
		return interp.ExitStatus(123) // as xargs(1) says
	}
	return nil
}
