package unwrap

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"bytes"
	"compress/flate"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot/internal/scratch"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// namedAsBackup matches the names of archive entries that look like a backup. If such an entry cannot be opened, the whole
// backup counts as unusable. A readable snapshot is recognized by its content, whatever its name.
var namedAsBackup = lazyregexp.New(`(?i)(^|[/.])(db|snap|snapshot|wal)(\.(gz|zip|zst|xz|bz2|lz4|age|asc|enc|gpg|pgp|b64|bin|part|tmp))*$|(etcd|backup)[^/]*\.(age|asc|enc|gpg|pgp)$`)

// offer passes a database to the callback l.take. Within an archive, a snapshot is preferred to the database of a data
// directory.
func (l *layer) offer(in io.Reader, head []byte) error {
	switch {
	case l.taken != nil && l.inDataDirectory() == l.taken.inDataDirectory():
		return hint.Add(fmt.Errorf("unpack the backup: the archive contains several snapshots: %q and %q", l.taken.entry, l.entry),
			"extract the archive, and rehearse the directory or one of the snapshots")
	case l.taken != nil && l.inDataDirectory():
		return nil
	}
	if err := l.limit(dataset.DatabaseBytes(head)); err != nil {
		return err
	}
	l.taken = l
	return l.take(in, head)
}

func (l *layer) inDataDirectory() bool { return strings.HasSuffix(l.entry, "snap/db") }

// openArchive searches the entries of an archive for a snapshot. next sets the reader and the name of the next entry. After the
// last entry, it sets neither and returns io.EOF.
func (l *layer) openArchive(next func(file *layer) (size int64, err error)) Identity {
	none := hint.Add(dataset.Damage("it is an archive that contains no etcd snapshot"), "check which files the backup job adds to the archive")
	best := Identity{Kind: Bundle, Layers: l.names, Problem: none}
	for {
		file := *l
		size, err := next(&file)
		if errors.Is(err, io.EOF) && file.entry == l.entry {
			return best
		}
		if err == nil {
			err = l.limit(size)
		}
		if err != nil {
			return l.failed(l.causeOf(err))
		}
		id := file.open()
		named := namedAsBackup.MatchString(file.entry)
		unopened := id.Kind == Damaged || id.Kind == Locked
		pastLimit := !errors.Is(id.Problem, dataset.ErrDamaged) // or another error that is not the file's fault
		switch {
		case id.Kind == Snapshot && l.take != nil && id.Problem == nil:
			best = id // read on, because the rest must be whole too
		case id.Kind == Snapshot, unopened && named, unopened && pastLimit:
			return id
		case best.Kind == Bundle && (unopened || named): // it counts only if no snapshot follows
			best = l.failed(fmt.Errorf("the only possible snapshot in the archive is %q, but %w", file.entry, id.Problem))
		}
		if _, err := io.Copy(io.Discard, &file); err != nil {
			return l.failed(err)
		}
	}
}

func (l *layer) openTar(in io.Reader) Identity {
	cut := false // archive/tar does not detect truncation between two entries
	archive := tar.NewReader(readerFunc(func(p []byte) (int, error) {
		n, err := in.Read(p)
		cut = n == 0 && err != nil
		return n, err
	}))
	return l.openArchive(func(file *layer) (int64, error) {
		h, err := archive.Next()
		if cut {
			return 0, io.ErrUnexpectedEOF
		} else if err != nil {
			return 0, err
		}
		file.r = archive
		file.entry = h.Name
		return h.Size, nil
	})
}

// openZip keeps the archive on disk, because its directory is at its end.
func (l *layer) openZip(in *bufio.Reader) Identity {
	if head := firstOfZip(in); l.take == nil && dataset.Sniff(head, -1) == nil {
		return Identity{Kind: Snapshot, Layers: l.names, Head: head}
	}
	spool, err := scratch.New()
	if err != nil {
		return l.failed(err)
	}
	defer spool.Close()
	size, err := io.Copy(scratch.Writer{File: spool}, in)
	if err != nil {
		return l.failed(err)
	}
	archive, err := zip.NewReader(spool, size)
	if err != nil {
		return l.failed(l.causeOf(err))
	}
	return l.openArchive(func(file *layer) (size int64, err error) {
		if len(archive.File) == 0 {
			return 0, io.EOF
		}
		f := archive.File[0]
		archive.File = archive.File[1:]
		file.entry = f.Name
		if file.r, err = f.Open(); errors.Is(err, zip.ErrAlgorithm) || f.Flags&1 != 0 {
			err = hint.Add(fmt.Errorf("unpack the backup: %q in the zip archive is password-protected or uses an unknown compression method", f.Name),
				hintUnpack)
		}
		return f.FileInfo().Size(), err
	})
}

// firstOfZip returns the beginning of the first file, if it is deflated (PKWARE's APPNOTE.TXT, 4.3.7).
func firstOfZip(in *bufio.Reader) []byte {
	const fixed = 30 // bytes before the name and the extra field
	head, _ := in.Peek(in.Size())
	if len(head) < fixed {
		return nil
	}
	begins := fixed + int(binary.LittleEndian.Uint16(head[26:])) + int(binary.LittleEndian.Uint16(head[28:]))
	inside, _ := io.ReadAll(io.LimitReader(flate.NewReader(bytes.NewReader(head[min(begins, len(head)):])), dataset.SniffBytes))
	return inside
}
