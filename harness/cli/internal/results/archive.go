package results

import (
	"archive/tar"
	"archive/zip"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/sweep"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

var (
	archiveName = lazyregexp.New(`\.(zip|tar\.gz|tgz)$`)
	// artifactName matches the archives of CI jobs. Other archives in a directory may be backups, and are not opened.
	artifactName = lazyregexp.New(`^(evidence|artifacts).*\.(zip|tar\.gz|tgz)$`)
)

// unpackedNames are the files that Open reads. The logs, backups and data directories in an archive are much larger.
var unpackedNames = []string{
	Report, Rehearsal, Sweep, Timeline, HistoryFile, DiffFile, sweep.RunsFile, evidenceFile, "evidence.crc32c", "ledger.bin", "final.bin",
}

// maxUnpacked limits the results in one archive, in bytes.
const maxUnpacked int64 = 8 << 30

// unpacker writes the results in an archive to a directory.
type unpacker struct {
	dir  string
	left int64 // bytes that it may still write
}

func unpack(archive, dir string) error {
	u := &unpacker{dir: dir, left: maxUnpacked}
	if strings.HasSuffix(archive, ".zip") {
		return u.unpackZip(archive)
	}
	return u.unpackTar(archive)
}

func (u *unpacker) unpackZip(archive string) error {
	reader, err := zip.OpenReader(archive)
	if err != nil {
		return err
	}
	defer reader.Close()

	for _, f := range reader.File {
		content, err := f.Open()
		if err != nil {
			return err
		}
		if err := errors.Join(u.unpackFile(f.Name, f.Mode(), content), content.Close()); err != nil {
			return err
		}
	}
	return nil
}

func (u *unpacker) unpackTar(archive string) error {
	file, err := os.Open(archive)
	if err != nil {
		return err
	}
	defer file.Close()
	plain, err := gzip.NewReader(file)
	if err != nil {
		return err
	}

	reader := tar.NewReader(plain)
	for {
		header, err := reader.Next()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := u.unpackFile(header.Name, header.FileInfo().Mode(), reader); err != nil {
			return err
		}
	}
}

// unpackFile writes an entry of an archive, if it is needed. It creates no links, so nothing is written outside dir.
func (u *unpacker) unpackFile(name string, mode fs.FileMode, content io.Reader) error {
	base := filepath.Base(name)
	isNeeded := slices.Contains(unpackedNames, base) || artifactName.MatchString(base) || attemptName.MatchString(base)
	if !isNeeded || !mode.IsRegular() {
		return nil
	}
	if !filepath.IsLocal(name) {
		return fmt.Errorf("the path %q leads out of the archive", name)
	}

	target := filepath.Join(u.dir, name)
	if err := os.MkdirAll(filepath.Dir(target), 0o700); err != nil {
		return err
	}
	file, err := os.OpenFile(target, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	written, err := io.Copy(file, io.LimitReader(content, u.left+1))
	u.left -= written
	if u.left < 0 {
		err = hint.Add(fmt.Errorf("its results exceed %s", words.Bytes(maxUnpacked)), "unpack it yourself, and pass the directory")
	}
	return errors.Join(err, file.Close())
}
