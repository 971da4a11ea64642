package replay

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/klauspost/compress/zstd"
)

const (
	evidenceFile = "evidence.json"
	checksumFile = "evidence.crc32c"
	ledgerFile   = "ledger.bin"
	dumpFile     = "final.bin" // absent if the cluster could not be read at the end
)

// Recording maps the names of a drill's files to their contents.
type Recording map[string][]byte

// Of returns the recording of a run directory. paths replaces the directories of this machine in the evidence.
func Of(dir string, paths *strings.Replacer) (Recording, error) {
	r := Recording{}
	for _, name := range []string{evidenceFile, ledgerFile, dumpFile} {
		content, err := os.ReadFile(filepath.Join(dir, name))
		if name == dumpFile && errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		r[name] = content
	}
	r[evidenceFile] = []byte(paths.Replace(string(r[evidenceFile])))
	return r, nil
}

// Unpack writes a run directory.
func (r Recording) Unpack(dir string) error {
	for name, content := range r {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			return err
		}
	}
	// The checksums are not recorded, because they do not compress.
	var sums []byte
	for line := range bytes.Lines(r[evidenceFile]) {
		sums = fmt.Appendf(sums, "%08x\n", crc32.Checksum(line, crc32.MakeTable(crc32.Castagnoli)))
	}
	return os.WriteFile(filepath.Join(dir, checksumFile), sums, 0o600)
}

// Save writes the recording to a file.
func (r Recording) Save(path string) error {
	var packed bytes.Buffer
	compressor, err := zstd.NewWriter(&packed, zstd.WithEncoderLevel(zstd.SpeedBestCompression))
	if err != nil {
		return err
	}
	archive := tar.NewWriter(compressor)
	for _, name := range slices.Sorted(maps.Keys(r)) {
		if err := archive.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(r[name]))}); err != nil {
			return err
		}
		if _, err := archive.Write(r[name]); err != nil {
			return err
		}
	}
	if err := errors.Join(archive.Close(), compressor.Close()); err != nil {
		return err
	}
	return os.WriteFile(path, packed.Bytes(), 0o644)
}

// Load reads a file that Save wrote.
func Load(path string) (Recording, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	decompressor, err := zstd.NewReader(file)
	if err != nil {
		return nil, err
	}
	defer decompressor.Close()
	r := Recording{}
	for archive := tar.NewReader(decompressor); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return r, nil
		}
		if err == nil {
			r[filepath.Base(header.Name)], err = io.ReadAll(archive)
		}
		if err != nil {
			return nil, fmt.Errorf("read the recording %s: %w", path, err)
		}
	}
}
