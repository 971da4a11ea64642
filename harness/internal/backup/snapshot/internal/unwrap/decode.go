package unwrap

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/bzip2"
	"compress/lzw"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"filippo.io/age"
	"filippo.io/age/armor"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zlib"
	"github.com/klauspost/compress/zstd"
	"github.com/mikelolasagasti/xz"
	"github.com/pierrec/lz4/v4"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot/internal/program"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/password/withhold"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/secretpath"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const hintUnpack = "unpack the snapshot first, and pass the unpacked file"

// wrapping returns the layer's format, as dataset.Format names it, or "command" if --decrypt-command should decode the layer.
// Encoded text counts as "encrypted". It also updates l.opaque.
func (l *layer) wrapping(head []byte) string {
	format := dataset.Format(head)
	asText := (l.entry == "" || NamedForSnapshot(l.entry)) && encoded(head)
	if l.entry == "" && (asText || format == "encrypted" || format == "age") {
		l.opaque = max(l.opaque, len(head))
	}
	locked := format == "encrypted" || (format == "age" && l.keys == nil) || (format == "plain" && asText)
	commandUnused := l.DecryptCommand != "" && !slices.Contains(l.names, "command")
	mayBeBackup := l.entry == "" || asText || namedAsBackup.MatchString(l.entry)
	switch {
	case (locked || format == "") && commandUnused && mayBeBackup:
		return "command"
	case locked:
		return "encrypted"
	}
	return cmp.Or(format, "plain")
}

// unpack decodes in, which has the given format, and opens the result as the layer l.
func (l *layer) unpack(format string, in *bufio.Reader) Identity {
	var err error
	switch format {
	case "tar":
		return l.openTar(in)
	case "zip":
		return l.openZip(in)
	case "command":
		return l.openByCommand(in)
	case "age":
		if l.r, err = decrypt(in, l.keys); errors.As(err, new(*age.NoIdentityMatchError)) {
			wrong := dataset.Damage("it is encrypted by age, and none of the given keys can decrypt it")
			problem := hint.Add(wrong, "find the private key that matches the backup job's recipient: a real restore needs it, too")
			return Identity{Kind: Locked, Layers: l.names, Problem: problem}
		}
	case "gzip":
		l.r, err = gunzip(in)
	case "zstd": // without concurrency it has no goroutine, and needs no Close
		runtime.GC() // frees the window of the previous decoder
		l.r, err = zstd.NewReader(in, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow))
	case "xz":
		runtime.GC()
		l.r, err = xz.NewReader(in, maxWindow)
	case "bzip2":
		l.r = bzip2.NewReader(in)
	case "lz4":
		l.r = lz4.NewReader(in)
	case "zlib":
		l.r, err = zlib.NewReader(in)
	case "lzw":
		l.r = lzw.NewReader(in, lzw.LSB, 8)
	}
	if err != nil {
		return l.failed(l.causeOf(err))
	}
	return l.open()
}

// causeOf returns the underlying cause of a decoder's error. It reports the file as damaged only if no other cause, such as a
// read error or a memory limit, applies.
func (l *layer) causeOf(err error) error {
	switch {
	case l.outer != nil && l.outer.err != nil:
		return l.outer.err
	case l.outer == nil, errors.As(err, new(*hint.Error)), errors.As(err, new(*fs.PathError)):
		return err
	case errors.Is(err, xz.ErrMemlimit), errors.Is(err, zstd.ErrWindowSizeExceeded), errors.Is(err, zstd.ErrDecoderSizeExceeded):
		return hint.Add(fmt.Errorf("unpack the backup: it was compressed with a window of more than %d MiB", maxWindow>>20), hintUnpack)
	}
	what := fmt.Sprintf("it is damaged or truncated: its %s layer cannot be fully decoded (%v)", l.names[len(l.names)-1], err)
	return hint.Add(dataset.Damage(what), "use an older backup; this file may have been copied while it was being written")
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

// gunzip reads all members of a gzip file. Like gzip itself it ignores zeros behind them, with which tar fills a block.
func gunzip(in *bufio.Reader) (io.Reader, error) {
	z, err := gzip.NewReader(in)
	return readerFunc(func(p []byte) (int, error) {
		z.Multistream(false)
		n, err := z.Read(p)
		if err != io.EOF { //nolint:errorlint // an error that wraps io.EOF is not the end
			return n, err
		}
		for next := byte(0); next == 0; {
			if next, err = in.ReadByte(); err != nil {
				return n, err
			}
		}
		if errors.Join(in.UnreadByte(), z.Reset(in)) != nil {
			return n, errors.New("unexpected trailing data, such as a log line")
		}
		return n, nil
	}), err
}

func readKeys(path string) ([]age.Identity, error) {
	if path == "" {
		return nil, nil
	}
	const advice = "pass the file that age-keygen wrote; for SSH keys and plugins use --decrypt-command 'age -d -i FILE'; " +
		"first decrypt a key that has a passphrase, with `age -d -o KEY FILE`"
	if err := secretpath.Check("age-identity", path); err != nil {
		return nil, hint.Add(fmt.Errorf("read the age identity file: %w", err), advice)
	}
	text, err := wholefile.Read(path)
	if err != nil {
		return nil, hint.Add(fmt.Errorf("read the age identity file: %w", err), advice)
	}
	keys, err := age.ParseIdentities(bytes.NewReader(text))
	if err != nil { // its text may quote a key
		return nil, hint.Add(fmt.Errorf("read the age identity file: %s is not a file of secret keys", path), advice)
	}
	return keys, nil
}

func decrypt(in *bufio.Reader, keys []age.Identity) (io.Reader, error) {
	if head, _ := in.Peek(len(armor.Header)); string(head) == armor.Header {
		return age.Decrypt(armor.NewReader(in), keys...)
	}
	return age.Decrypt(in, keys...)
}

// openByCommand pipes in through --decrypt-command, and opens the output. A failure of the command is not reported as damage,
// because an unreachable key server cannot be distinguished from a damaged file.
func (l *layer) openByCommand(in io.Reader) Identity {
	ctx, cancel := context.WithCancel(l.ctx)
	defer cancel()
	cmd, stderr := program.Command(ctx, "sh", "-c", l.DecryptCommand)
	cmd.Stdin = in
	stdout, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return l.failed(fmt.Errorf("run --decrypt-command: %w", err))
	}
	wait := sync.OnceValue(func() error {
		_ = cmd.Wait()   // ProcessState and the outer layer keep the errors
		_ = cmd.Cancel() // ends the program's children
		if cmd.ProcessState.Success() {
			return cmp.Or(l.outer.err, io.EOF)
		}
		printed := withoutSecrets(stderr.Tail, cmd.Args)
		err := fmt.Errorf("run --decrypt-command: %v; its last line: %q", cmd.ProcessState, words.Clip(words.LastLine(printed), 300))
		return hint.Add(cmp.Or(context.Cause(ctx), err),
			"run the command manually with the backup as its standard input: the key may be wrong, or the backup damaged")
	})
	defer func() { cancel(); _ = wait() }()
	l.r = readerFunc(func(p []byte) (int, error) {
		if n, err := stdout.Read(p); err == nil {
			return n, nil
		}
		return 0, wait()
	})
	id := l.open()
	if l.take != nil && errors.Is(id.Problem, dataset.ErrDamaged) { // with a wrong key, openssl writes noise before it fails
		_, err = io.Copy(io.Discard, l)
		id.Problem = cmp.Or(err, id.Problem)
	}
	return id
}

// withoutSecrets filters the errors of --decrypt-command, because age quotes a key that it got instead of a path.
func withoutSecrets(printed string, argv []string) string {
	filter := withhold.ForSecrets(time.Now())
	filter.HideNumbers()
	filter.Learn(password.WithoutSuspects(password.Mask(strings.Join(argv, " "))))
	return filter.Text(printed)
}
