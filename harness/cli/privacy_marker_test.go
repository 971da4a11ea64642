package cli

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/hex"
	"io"
	"os"
	"slices"
)

// markedKey is the key whose value must stay private. The scripts in testdata/privacy know it too.
const markedKey = "/registry/secrets/default/marked"

// dataMarker is the value of markedKey. It is random, because the test binary is copied to the hosts.
type dataMarker string

// isIn reports whether the data contain the marker as text, in hexadecimal or in base64.
func (m dataMarker) isIn(data []byte) bool {
	forms := []string{string(m), hex.EncodeToString([]byte(m))}
	for offset := range 3 { // base64 encodes groups of three bytes
		groups := m[offset:]
		groups = groups[:len(groups)/3*3]
		forms = append(forms, base64.StdEncoding.EncodeToString([]byte(groups)))
	}
	return slices.ContainsFunc(forms, func(form string) bool { return bytes.Contains(data, []byte(form)) })
}

// isInFile reports whether this user can read the marker in a file, which may be compressed by gzip.
func (m dataMarker) isInFile(path string) bool {
	content, err := os.ReadFile(path)
	if err != nil {
		return false
	}
	if unzipped, err := gzip.NewReader(bytes.NewReader(content)); err == nil {
		content, _ = io.ReadAll(unzipped) // the file may still be growing
	}
	return m.isIn(content)
}
