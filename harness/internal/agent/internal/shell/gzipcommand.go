//go:build linux

package shell

import (
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/ctxio"
)

// zipFiles implements gzip [-dckf] [FILE…].
func zipFiles(ctx context.Context, c call) error {
	set, names, err := options(c.args, "dckf", map[string]rune{"--decompress": 'd', "--stdout": 'c', "--keep": 'k', "--force": 'f'})
	if err != nil {
		return err
	}
	if len(names) == 0 {
		names = []string{"-"}
	}
	var errs []error
	for _, name := range names {
		err := zipFile(ctx, c, name, set)
		if errors.Is(err, errNotZipped) && set.has('f') && (set.has('c') || name == "-") {
			return unsupportedError("-f with data that is not compressed")
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

func unzipFiles(ctx context.Context, c call) error {
	c.args = append([]string{"-d"}, c.args...)
	return zipFiles(ctx, c)
}

var errNotZipped = errors.New("not in gzip format")

func zipStream(w io.Writer, r io.Reader, decompress bool) (err error) {
	if decompress {
		zipped, err := gzip.NewReader(r)
		if err != nil {
			return fmt.Errorf("%w: %w", errNotZipped, err)
		}
		_, err = io.Copy(w, zipped)
		return errors.Join(err, zipped.Close())
	}
	zipped := gzip.NewWriter(w)
	_, err = io.Copy(zipped, r)
	return errors.Join(err, zipped.Close())
}

func zipFile(ctx context.Context, c call, name string, set flags) (err error) {
	switch isZipped := strings.HasSuffix(name, ".gz"); {
	case name == "-":
		return zipStream(c.stdout, c.stdin, set.has('d'))
	case set.has('c'):
	case set.has('d') && !isZipped:
		return unsupportedError("a name that does not end in .gz")
	case !set.has('d', 'f') && isZipped:
		fmt.Fprintf(c.stderr, "gzip: %s already has .gz suffix -- unchanged\n", name)
		return nil
	}
	mode := os.O_RDONLY
	if !set.has('c', 'f') {
		mode |= syscall.O_NOFOLLOW
	}
	in, err := os.OpenFile(c.path(name), mode, 0)
	if err != nil {
		return err
	}
	defer in.Close()
	if set.has('c') {
		return zipStream(c.stdout, ctxio.Reader(ctx, in), set.has('d'))
	}
	target := name + ".gz"
	if set.has('d') {
		target = strings.TrimSuffix(name, ".gz")
	}
	info, err := in.Stat()
	if err != nil {
		return err
	}
	flag := os.O_WRONLY | os.O_CREATE | os.O_EXCL
	if set.has('f') {
		flag = os.O_WRONLY | os.O_CREATE | os.O_TRUNC
	}
	out, err := os.OpenFile(c.path(target), flag, info.Mode().Perm())
	if err != nil {
		return err
	}
	err = errors.Join(zipStream(out, ctxio.Reader(ctx, in), set.has('d')), out.Close())
	if err != nil {
		return errors.Join(err, os.Remove(c.path(target)))
	}
	if err := preserve(c.path(target), info); err != nil || set.has('k') {
		return err
	}
	return os.Remove(c.path(name))
}
