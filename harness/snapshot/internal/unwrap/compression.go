package unwrap

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"compress/lzw"
	"errors"
	"io"
	"slices"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zlib"
	"github.com/klauspost/compress/zstd"
	"github.com/mikelolasagasti/xz"
	"github.com/pierrec/lz4/v4"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
)

// maxWindow bounds a decoder's memory. It is what `zstd --long` needs, and twice what `xz -9` needs.
const maxWindow = 128 << 20

// wrapping returns the name of a stream's outermost wrapping: "plain" if it has none, "encrypted" if nothing opens it.
func (w *walk) wrapping(in *stream, head []byte) string {
	format := dataset.Format(head)
	command := w.DecryptCommand != "" && !slices.Contains(in.names, "command")
	switch {
	case format == "" && isLZW(head):
		return "lzw"
	case format == "" && command && (in.entry == "" || namedAsBackup.MatchString(in.entry)):
		return "command"
	case format == "":
		return "plain"
	case format != "encrypted" && (format != "age" || w.keys != nil):
		return format
	case command:
		return "command"
	}
	return "encrypted"
}

// unpack opens the wrapping of in, whose content is out.
func (w *walk) unpack(format string, in *stream, out *layer) Identity {
	var err error
	switch format {
	case "tar":
		return w.openTar(in, out)
	case "zip":
		return w.openZip(in, out)
	case "command":
		return w.openByCommand(in, out)
	case "age":
		out.r, err = w.decryptAge(in)
	case "gzip":
		out.r, err = gunzip(in.Reader)
	case "zstd": // without concurrency it has no goroutine, and needs no Close
		out.r, err = zstd.NewReader(in, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow))
	case "xz":
		out.r, err = xz.NewReader(in, maxWindow)
	case "bzip2":
		out.r = bzip2.NewReader(in.Reader)
	case "lz4":
		out.r = lz4.NewReader(in)
	case "zlib":
		out.r, err = zlib.NewReader(in.Reader)
	case "lzw":
		out.r = lzw.NewReader(in.Reader, lzw.LSB, 8)
	}
	if err != nil {
		return out.failed(out.blame(err))
	}
	return w.open(w.newStream(out))
}

// isLZW reports whether head is a snapshot or a delta in Gardener's LZW (etcd-backup-restore: pkg/compressor). That has
// no magic number, so only its content tells.
func isLZW(head []byte) bool {
	inside, _ := io.ReadAll(io.LimitReader(lzw.NewReader(bytes.NewReader(head), lzw.LSB, 8), 512)) // other content fails
	return isDelta(inside) || dataset.Sniff(inside, -1) == nil
}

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
			return n, errors.New("something that is not gzip follows, such as a log line")
		}
		return n, nil
	}), err
}
