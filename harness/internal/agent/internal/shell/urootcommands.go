//go:build linux

package shell

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/u-root/u-root/pkg/core"
	"github.com/u-root/u-root/pkg/core/base64"
	"github.com/u-root/u-root/pkg/core/chmod"
	"github.com/u-root/u-root/pkg/core/touch"
)

// runURoot runs a command of u-root. The caller parses the options, because those of u-root differ from the originals'.
func (c call) runURoot(ctx context.Context, cmd core.Command, args ...string) error {
	cmd.SetIO(c.stdin, c.stdout, c.stderr)
	cmd.SetWorkingDir(c.dir)
	return cmd.RunContext(ctx, args...)
}

func (c call) paths(names []string) (paths []string) {
	for _, name := range names {
		paths = append(paths, c.path(name))
	}
	return paths
}

// encodeBase64 is base64 [-d] [FILE].
func encodeBase64(ctx context.Context, c call) error {
	set, names, err := options(c.args, "d", map[string]rune{"--decode": 'd'})
	if err != nil {
		return err
	}
	var args []string
	if set.has('d') {
		args = append(args, "-d")
	}
	if len(names) != 1 || names[0] != "-" {
		args = append(args, c.paths(names)...)
	}
	return c.runURoot(ctx, base64.New(), args...)
}

// changeMode is chmod [-R] MODE FILE….
func changeMode(ctx context.Context, c call) error {
	set, operands, err := options(c.args, "R", map[string]rune{"--recursive": 'R'})
	if err != nil {
		return err
	}
	if len(operands) < 2 {
		return usageError("chmod [-R] MODE FILE…")
	}
	var args []string
	if set.has('R') {
		args = append(args, "--recursive")
	}
	err = c.runURoot(ctx, chmod.New(), append(append(args, operands[0]), c.paths(operands[1:])...)...)
	if errors.Is(err, strconv.ErrSyntax) || errors.Is(err, strconv.ErrRange) {
		return unsupportedError("the mode " + operands[0])
	}
	return err
}

// touchFiles is touch [-acm] [-d TIME] FILE….
func touchFiles(ctx context.Context, c call) error {
	set, names, err := options(c.args, "acmd:", nil)
	if err != nil {
		return err
	}
	var args []string
	for _, letter := range "acm" {
		if set.has(letter) {
			args = append(args, "-"+string(letter))
		}
	}
	if set.has('d') {
		if _, err := time.Parse(time.RFC3339, set['d']); err != nil {
			return unsupportedError("a time in another format than 2006-01-02T15:04:05Z")
		}
		args = append(args, "--d="+set['d'])
	}
	return c.runURoot(ctx, touch.New(), append(args, c.paths(names)...)...)
}
