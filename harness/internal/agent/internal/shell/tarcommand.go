//go:build linux

package shell

import (
	"archive/tar"
	"bufio"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/ctxio"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
)

const tarUsage = unsupportedError("other calls than: tar -c|-x|-t [-pzv] -f FILE [-C DIR] [MEMBER…]")

// tarCall is a call of tar.
type tarCall struct {
	do      rune // c, x or t
	zip     bool
	verbose bool
	file    string // "-": the standard streams
	dir     string
	members []string
}

func parseTar(c call) (tarCall, error) {
	var t tarCall
	for i := 0; i < len(c.args); i++ {
		arg := c.args[i]
		letters, dashed := strings.CutPrefix(arg, "-")
		if arg == "-" || (!dashed && i > 0) {
			t.members = append(t.members, arg)
			continue
		}
	group:
		for at, letter := range letters {
			switch letter {
			case 'c', 'x', 't':
				if t.do != 0 {
					return t, tarUsage
				}
				t.do = letter
			case 'z':
				t.zip = true
			case 'v':
				t.verbose = true
			case 'p': // modes are always kept, as they are for root
			case 'f', 'C':
				value := letters[at+1:]
				isJoined := dashed && value != ""
				if !isJoined {
					i++
					if i >= len(c.args) {
						return t, usageError(fmt.Sprintf("-%c requires a value", letter))
					}
					value = c.args[i]
				}
				switch {
				case letter == 'f' && t.file == "":
					t.file = value
				case letter == 'C' && t.dir == "" && t.members == nil && value != "": // it applies only to the members after it
					t.dir = c.path(value)
				default:
					return t, tarUsage
				}
				if isJoined {
					break group
				}
			default:
				return t, unsupportedError("the option " + arg)
			}
		}
	}
	if t.do == 0 || t.file == "" || (t.do == 'c' && len(t.members) == 0) {
		return t, tarUsage
	}
	if t.do != 'c' && len(t.members) > 0 {
		return t, unsupportedError("unpacking or listing a part of an archive")
	}
	if t.do == 't' && t.verbose {
		return t, unsupportedError("-t together with -v")
	}
	t.dir = cmp.Or(t.dir, c.dir)
	return t, nil
}

// tarFiles implements the subset of tar that documented procedures use: it creates, lists or extracts whole archives relative
// to a directory. -z compresses; when reading a file, compression is also detected without it. Entries that would be extracted outside
// the directory are rejected.
func tarFiles(ctx context.Context, c call) error {
	t, err := parseTar(c)
	if err != nil {
		return err
	}
	if t.do == 'c' {
		return t.create(ctx, c)
	}
	in := c.stdin
	if t.file != "-" {
		file, err := os.Open(c.path(t.file))
		if err != nil {
			return err
		}
		defer file.Close()
		in = ctxio.Reader(ctx, file)
	}
	buffered := bufio.NewReaderSize(in, 64<<10)
	magic, _ := buffered.Peek(2)
	switch isZipped := string(magic) == "\x1f\x8b"; {
	case len(magic) == 0:
		return errors.New("this does not look like a tar archive")
	case isZipped && !t.zip && t.file == "-":
		return errors.New("the archive is compressed: use -z")
	case isZipped || t.zip:
		zipped, err := gzip.NewReader(buffered)
		if err != nil {
			return err
		}
		defer zipped.Close()
		if err := t.read(ctx, c, zipped); err != nil {
			return err
		}
		_, err = io.Copy(io.Discard, zipped) // verifies the checksum
		return err
	}
	return t.read(ctx, c, buffered)
}

// read lists or extracts an uncompressed archive.
func (t tarCall) read(ctx context.Context, c call, in io.Reader) error {
	if t.do == 't' {
		return listTar(c, in)
	}
	root, err := os.OpenRoot(t.dir)
	if err != nil {
		return err
	}
	defer root.Close()
	return files.Unpack(root, ctxio.Reader(ctx, in), t.named(c))
}

func (t tarCall) named(c call) func(string) {
	if !t.verbose {
		return nil
	}
	log := c.stdout
	if t.do == 'c' && t.file == "-" {
		log = c.stderr
	}
	return func(name string) { fmt.Fprintln(log, name) }
}

func listTar(c call, in io.Reader) error {
	archive := tar.NewReader(in)
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if _, err := fmt.Fprintln(c.stdout, header.Name); err != nil {
			return err
		}
	}
}

func (t tarCall) create(ctx context.Context, c call) (err error) {
	out := c.stdout
	if t.file != "-" {
		file, err := os.Create(c.path(t.file))
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, file.Close()) }()
		out = file
	}
	if t.zip {
		zipped := gzip.NewWriter(out)
		defer func() { err = errors.Join(err, zipped.Close()) }()
		out = zipped
	}
	root, err := os.OpenRoot(t.dir)
	if err != nil {
		return err
	}
	defer root.Close()
	archive := tar.NewWriter(ctxio.Writer(ctx, out))
	for _, member := range t.members {
		within := root
		name := filepath.Clean(member)
		if filepath.IsAbs(name) { // as in GNU tar, it is stored without the leading slash
			if within, err = os.OpenRoot("/"); err != nil {
				return err
			}
			defer within.Close()
		}
		if err := files.Pack(within, cmp.Or(strings.TrimLeft(name, "/"), "."), archive, t.named(c)); err != nil {
			return err
		}
	}
	return archive.Close()
}
