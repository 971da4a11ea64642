package backupfiles

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"slices"
	"unicode/utf8"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Search looks for private keys and for etcd's settings in files, also inside tar and gzip.
type Search struct {
	Settings []string // their names, as the cluster's files spell them

	HasKey, HasSetting bool
}

// errOpaque means that a file may hold anything.
var errOpaque = errors.New("the file is encrypted, or has an unknown format")

const (
	searchDepth = 16 // of directories, and of archives inside archives
	maxText     = 1 << 20
)

// In searches all files below a location. Only if it returns nil do they lack what it has not found.
func (s *Search) In(ctx context.Context, h harness.Host, location string) error {
	files, err := List(ctx, h, location, searchDepth, "")
	if err != nil {
		return err
	}
	for name := range files {
		content, sink := io.Pipe()
		var reader crew.Crew
		reader.Go(func() { _ = sink.CloseWithError(Read(ctx, h, name, sink)) })
		err := s.inFile(content, searchDepth)
		_, readErr := io.Copy(io.Discard, content)
		reader.Wait()
		if err := errors.Join(err, readErr); err != nil {
			return err
		}
	}
	return nil
}

func (s *Search) inFile(file io.Reader, depth int) error {
	content := bufio.NewReader(file)
	hasAt := func(offset int, magic string) bool {
		head, err := content.Peek(offset + len(magic))
		return err == nil && string(head[offset:]) == magic
	}

	switch {
	case depth == 0:
		return errOpaque
	case hasAt(16, "\xed\xda\x0c\xed"): // bbolt: the keys in a snapshot belong to applications
		return nil
	case hasAt(0, "\x1f\x8b"):
		unpacked, err := gzip.NewReader(content)
		if err != nil {
			return err
		}
		return s.inFile(unpacked, depth-1)
	case hasAt(257, "ustar"):
		return s.inArchive(tar.NewReader(content), depth-1)
	}
	return s.inText(content)
}

func (s *Search) inArchive(archive *tar.Reader, depth int) error {
	for {
		_, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if err := s.inFile(archive, depth); err != nil {
			return err
		}
	}
}

var (
	publicPEM = lazyregexp.New(`-----BEGIN (CERTIFICATE|PUBLIC KEY)-----[^-]*`)
	// encoded matches base64 or hexadecimal text that is longer than a checksum.
	encoded = lazyregexp.New(`([A-Za-z0-9+/]{4}\s*){50}`)
)

func (s *Search) inText(file io.Reader) error {
	text, err := io.ReadAll(io.LimitReader(file, maxText))
	switch {
	case err != nil:
		return err
	case userdir.HasPrivateKey(text):
		s.HasKey = true
	case len(text) == maxText, !utf8.Valid(text), encoded.Match(publicPEM.ReplaceAll(text, nil)):
		return errOpaque
	}
	if slices.ContainsFunc(s.Settings, func(name string) bool { return bytes.Contains(text, []byte(name)) }) {
		s.HasSetting = true
	}
	return nil
}
