//go:build linux

package shell

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/interp"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/ctxio"
)

// command is one of our own commands, which run inside the agent. Its error is printed after its name. The exit status is 1,
// or 2 for a usageError or an unsupportedError, or the value of an interp.ExitStatus.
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

// path resolves an argument against the working directory. It does not clean it, because "", "f/" and "d/." have their own meanings.
func (c call) path(name string) string {
	if name == "" || filepath.IsAbs(name) {
		return name
	}
	return below(c.dir, name)
}

// commands lists the built-in commands. The other built-ins, kill, pidof, sh and sync, are methods of script.
//
// The implementations from u-root are used only where their exit status is reliable, because a failed step must not look
// successful. In u-root, cp, find, ls, mkdir, mv and rm exit with 0 after a failure; mv cannot cross file systems; cat reports
// a closed pipe as an error; find and tar do not accept the arguments in documented procedures; and xargs outlives the script.
var commands = map[string]command{
	"base64":    encodeBase64,
	"cat":       concatenate,
	"chmod":     changeMode,
	"cmp":       compare,
	"cp":        copyFiles,
	"find":      findFiles,
	"gzip":      zipFiles,
	"gunzip":    unzipFiles,
	"ls":        listFiles,
	"mkdir":     makeDirs,
	"mktemp":    makeTemporary,
	"mv":        moveFiles,
	"rm":        removeFiles,
	"sha256sum": checksum,
	"shasum":    checksumByAlgorithm,
	"sleep":     sleep,
	"tar":       tarFiles,
	"touch":     touchFiles,
	"wget":      getURL,
	"xargs":     runXargs,

	"firedrill-age":    ageMember,
	"firedrill-damage": damageFile,
	"firedrill-merge":  mergeIntoMember,
}

// eachInput calls read with each of the files. "-", or no name, means standard input.
func (c call) eachInput(ctx context.Context, names []string, read func(r io.Reader, name string) error) error {
	if len(names) == 0 {
		return read(c.stdin, "-")
	}
	var errs []error
	for _, name := range names {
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
	_, names, err := options(c.args, "", nil)
	if err != nil {
		return err
	}
	return c.eachInput(ctx, names, func(r io.Reader, _ string) error {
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
		number, unit := arg, "s"
		if strings.ContainsAny(arg[max(0, len(arg)-1):], "smh") {
			number = arg[:len(arg)-1]
			unit = arg[len(arg)-1:]
		}
		if _, err := strconv.ParseFloat(strings.TrimSuffix(number, "d"), 64); err != nil || strings.HasPrefix(arg, "-") {
			return usageError(fmt.Sprintf("%q is not a time", arg))
		}
		d, err := time.ParseDuration(number + unit)
		if err != nil {
			return unsupportedError("the time " + arg)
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
	if len(c.args) > 0 {
		return unsupportedError("arguments")
	}
	if err := s.shell.SyncDisk(); err != nil {
		return err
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
	set, names, err := options(c.args, "s", nil)
	if err != nil {
		return err
	}
	if len(names) != 2 || slices.Contains(names, "-") {
		return unsupportedError("other calls than: cmp [-s] FILE FILE")
	}
	var files [2]*os.File
	for i, name := range names {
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
		if !set.has('s') {
			fmt.Fprintf(c.stdout, "%s %s differ: byte %d\n", names[0], names[1], at)
		}
		return interp.ExitStatus(1)
	}
}

// checksum is sha256sum [FILE…].
func checksum(ctx context.Context, c call) error {
	_, names, err := options(c.args, "", nil)
	if err != nil {
		return err
	}
	return c.printSums(ctx, names, sha256.New)
}

// checksumByAlgorithm is shasum [-a 1|256|512] [FILE…].
func checksumByAlgorithm(ctx context.Context, c call) error {
	set, names, err := options(c.args, "a:", map[string]rune{"--algorithm": 'a'})
	if err != nil {
		return err
	}
	newHash, ok := map[string]func() hash.Hash{"": sha1.New, "1": sha1.New, "256": sha256.New, "512": sha512.New}[set['a']]
	if !ok {
		return unsupportedError("the algorithm " + set['a'])
	}
	return c.printSums(ctx, names, newHash)
}

func (c call) printSums(ctx context.Context, names []string, newHash func() hash.Hash) error {
	return c.eachInput(ctx, names, func(r io.Reader, name string) error {
		sum := newHash()
		if _, err := io.Copy(sum, r); err != nil {
			return err
		}
		_, err := fmt.Fprintf(c.stdout, "%x  %s\n", sum.Sum(nil), name)
		return err
	})
}

// runXargs implements xargs [-0] [-r] [-n N] COMMAND [ARG]…. Input is split at white space, or at NUL bytes with -0.
func runXargs(ctx context.Context, c call) error {
	maxArgs := 5000
	var zero, needsInput bool
	args := c.args
	for len(args) > 0 && strings.HasPrefix(args[0], "-") {
		switch {
		case args[0] == "-0":
			zero = true
		case args[0] == "-r":
			needsInput = true
		case args[0] == "-n" && len(args) > 1:
			n, err := strconv.Atoi(args[1])
			if err != nil || n < 1 {
				return usageError(fmt.Sprintf("-n %s: not a number above 0", args[1]))
			}
			maxArgs = n
			args = args[1:]
		default:
			return unsupportedError("the option " + args[0])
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
	} else if bytes.ContainsAny(text, `'"\`) {
		return unsupportedError("quotes and backslashes in the input")
	}
	batches := slices.Collect(slices.Chunk(items, maxArgs))
	if len(items) == 0 && !needsInput {
		batches = [][]string{nil}
	}
	return c.runBatches(ctx, args, batches)
}

// runBatches runs a command with each batch of arguments. Its exit statuses are those of xargs(1).
func (c call) runBatches(ctx context.Context, command []string, batches [][]string) (failure error) {
	for _, batch := range batches {
		err := c.exec(ctx, slices.Concat(command, batch))
		switch status, exited := errors.AsType[interp.ExitStatus](err); {
		case err == nil:
		case !exited, status == exitNotFound:
			return err
		case status == 255:
			return interp.ExitStatus(124)
		default:
			failure = interp.ExitStatus(123)
		}
	}
	return failure
}
