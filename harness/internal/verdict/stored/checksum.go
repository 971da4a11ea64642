package stored

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"path/filepath"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
)

// checksumFile holds a checksum for each line of evidence.json, in the same order. A flipped bit usually leaves valid JSON with
// a different number, which could silently change a verdict. The operation log has its own checksums.
const checksumFile = "evidence.crc32c"

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// checksums returns the text of checksumFile for this evidence.
func checksums(text []byte) []byte {
	var out bytes.Buffer
	for line := range bytes.Lines(text) {
		fmt.Fprintf(&out, "%08x\n", crc32.Checksum(line, castagnoli))
	}
	return out.Bytes()
}

// verify compares the evidence with its checksums. The error names the first line that has changed.
func verify(dir string, text []byte) error {
	path := filepath.Join(dir, checksumFile)
	stored, err := wholefile.Read(path)
	if err != nil {
		return fmt.Errorf("read the evidence's checksums: %w", err)
	}

	// Line ends are included, so that a text that was cut off within a line differs.
	found := slices.Collect(bytes.Lines(checksums(text)))
	want := slices.Collect(bytes.Lines(stored))
	for i := range max(len(found), len(want)) {
		switch {
		case i >= len(found):
			return fmt.Errorf("%s:%d: the evidence is damaged: the file ends here, but %s has %d lines",
				filepath.Join(dir, evidenceFile), len(found), path, len(want))
		case i >= len(want):
			return fmt.Errorf("%s:%d: the evidence is damaged: the checksums end here, but %s has %d lines", path, len(want), evidenceFile, len(found))
		case !bytes.Equal(found[i], want[i]):
			return fmt.Errorf("%s:%d: the evidence is damaged: this line does not match its checksum (line %d of %s is %.40q, not %q)",
				filepath.Join(dir, evidenceFile), i+1, i+1, checksumFile, want[i], found[i])
		}
	}
	return nil
}
