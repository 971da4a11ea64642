package unwrap

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"cmp"
	"compress/flate"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"strings"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/snapshot/internal/scratch"
)

// namedAsBackup matches files of an archive whose failure is the backup's. Snapshots are found whatever their names.
var namedAsBackup = regexp.MustCompile(`(^|[/.])(db|snap|snapshot|wal)(\.[^/]*)?$`)

func ofDataDirectory(entry string) bool { return strings.HasSuffix(entry, "snap/db") }

func errSeveral(first, second string) error {
	return hint.Add(fmt.Errorf("unpack the backup: the archive holds several snapshots: %q and %q", first, second), "unpack it, and rehearse the folder or one of them")
}

// openArchive looks into each file that next puts into a copy of out, until next returns io.EOF.
func (w *walk) openArchive(out *layer, next func(*layer) error) Identity {
	var found, suspect Identity
	for {
		file := *out
		if file.err = next(&file); file.failure() != nil {
			return out.failed(out.blame(file.err))
		} else if file.err != nil {
			break
		}
		if file.size > w.MaxBytes {
			return out.failed(w.tooLarge(file.size))
		}
		in := w.newStream(&file)
		id, named := w.open(in), namedAsBackup.MatchString(file.entry)
		unopened := id.Kind == Damaged || id.Kind == Locked
		switch {
		case id.Kind == Snapshot && (id.Problem != nil || w.take == nil), unopened && named, id.Kind == Damaged && !errors.Is(id.Problem, dataset.ErrDamaged):
			return id
		case id.Kind == Snapshot:
			found = id
		case suspect.Kind == 0 && (unopened || named && id.Kind == Other):
			suspect = out.failed(fmt.Errorf("the archive has %q, and %w", file.entry, id.Problem))
			suspect.Kind = min(id.Kind, Damaged)
		}
		if _, err := io.Copy(io.Discard, in); err != nil {
			return out.failed(err)
		}
	}
	if found.Kind != 0 {
		return found
	}
	none := hint.Add(dataset.Damage("it is an archive of files, and none of them is an etcd snapshot"), "see what the backup job puts into it")
	return Identity{Kind: cmp.Or(suspect.Kind, Bundle), Layers: out.names, Problem: cmp.Or(suspect.Problem, none)}
}

func (w *walk) openTar(in *stream, out *layer) Identity {
	ended := false // archive/tar takes a file that is cut off between two entries for a whole one
	archive := tar.NewReader(readerFunc(func(p []byte) (int, error) {
		n, err := in.Read(p)
		ended = n == 0 && err != nil
		return n, err
	}))
	return w.openArchive(out, func(file *layer) error {
		h, err := archive.Next()
		if ended {
			return io.ErrUnexpectedEOF
		}
		if err == nil {
			file.r, file.entry, file.size = archive, h.Name, h.Size
		}
		return err
	})
}

// openZip keeps the archive on disk, because its directory is at its end.
func (w *walk) openZip(in *stream, out *layer) Identity {
	if head := firstOfZip(in); w.take == nil && dataset.Sniff(head, -1) == nil {
		return Identity{Kind: Snapshot, Layers: out.names, Head: head}
	}
	spool, err := scratch.New()
	if err != nil {
		return out.failed(err)
	}
	defer spool.File.Close()
	size, err := io.Copy(spool, in)
	if err != nil {
		return out.failed(err)
	}
	archive, err := zip.NewReader(spool.File, size)
	if err != nil {
		return out.failed(out.blame(err))
	}
	return w.openArchive(out, func(file *layer) (err error) {
		if len(archive.File) == 0 {
			return io.EOF
		}
		f := archive.File[0]
		archive.File, file.entry, file.size = archive.File[1:], f.Name, int64(min(f.UncompressedSize64, math.MaxInt64-1))
		if file.r, err = f.Open(); errors.Is(err, zip.ErrAlgorithm) || f.Flags&1 != 0 {
			return hint.Add(lockedError{fmt.Errorf("unpack the backup: %q in the zip archive has a password, or is compressed in an unknown way", f.Name)}, "unpack it first, and rehearse what comes out")
		}
		return err
	})
}

// firstOfZip returns the beginning of the first file, by its local header (PKWARE's APPNOTE.TXT, 4.3.7).
func firstOfZip(in *stream) []byte {
	const fixed = 30 // bytes before the name and the extra field
	head, _ := in.Peek(in.Size())
	if len(head) < fixed {
		return nil
	}
	begins := fixed + int(binary.LittleEndian.Uint16(head[26:])) + int(binary.LittleEndian.Uint16(head[28:]))
	var r io.Reader = bytes.NewReader(head[min(begins, len(head)):])
	if binary.LittleEndian.Uint16(head[8:]) == zip.Deflate {
		r = flate.NewReader(r)
	}
	inside, _ := io.ReadAll(io.LimitReader(r, dataset.SniffBytes)) // the head ends in the middle
	return inside
}
