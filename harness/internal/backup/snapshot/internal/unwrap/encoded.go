package unwrap

import (
	"bytes"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

const (
	minBlock    = 4096 // characters of encoded data; a checksum, a signature and a wrapped key have fewer
	minAlphabet = 10   // different characters; a progress bar has fewer
)

var (
	// wholeBySOPS matches a file that SOPS read as binary, unless it is too short for a compressed snapshot, as a token is.
	wholeBySOPS = lazyregexp.New(`^[\s{-]*"?data"?\s*[:=]\s*"?ENC\[\w+,data:[^,]{400}`)
	withSpaces  = lazyregexp.New(`^0{6,8}:?( +[0-9a-f]{2,4}){8}|^begin [0-7]{3,4} .*\nM`) // a hex dump, or uuencode
	checksum    = lazyregexp.New(`^([0-9a-f]{32}|[0-9a-f]{40}|[0-9a-f]{64}|[0-9a-f]{128})$`)
	// otherDocument matches scripts, keys and objects of Kubernetes, which hold encoded data of their own.
	otherDocument = lazyregexp.New(`^#!|\bapiVersion"?:|-----BEGIN [A-Z0-9 ]*(CERTIFICATE|KEY|SIGNATURE|CRL)`)
)

var snapshotName = lazyregexp.New(`(?i)(\.(db|snap)|etcd|snapshot|backup)([-_.:\d][-_.:\dTZ]*)?` +
	`(\.(tar|tgz|gz|zip|zst|xz|bz2|lz4|age|gpg|pgp|asc|enc|encrypted|sops|vault|b64|base64|hex|uue?|jwe|p7m|cms|env|json|ya?ml|txt|pem|out))*$`)

// NamedForSnapshot reports whether a name is that of a backup, apart from the endings of encodings: etcd.db.sops.json is,
// and etcd.db.key.json is not.
func NamedForSnapshot(name string) bool { return snapshotName.MatchString(name) }

// encoded reports whether a text is mostly one block of encoded data. It looks at the shape, because each tool puts
// another envelope around the block.
func encoded(head []byte) bool {
	start := head[:min(len(head), 1024)]
	switch {
	case wholeBySOPS.Match(start), len(head) >= minBlock && withSpaces.Match(start):
		return true
	case bytes.Contains(head, []byte{0}), otherDocument.Match(start):
		return false
	}
	isBlock := func(b []byte) bool { return len(b) >= max(minBlock, len(head)/2) && alphabet(b) >= minAlphabet }
	if slices.ContainsFunc(bytes.FieldsFunc(head, outsideBase64), isBlock) {
		return true
	}
	var lines [][]byte // consecutive lines of equal length
	for _, line := range append(bytes.Split(head, []byte("\n")), nil) {
		line = bytes.TrimSpace(line)
		if len(lines) > 0 && len(line) != len(lines[0]) {
			if isBlock(bytes.Join(lines, nil)) && !areRecords(lines) {
				return true
			}
			lines = nil
		}
		lines = append(lines, line)
	}
	return false
}

// outsideBase64 reports whether a character ends base64, base32 or hex. JSON may have escapes in them.
func outsideBase64(r rune) bool {
	return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') && !bytes.ContainsRune([]byte(`+/=-_\`), r)
}

// alphabet returns the number of different bytes.
func alphabet(text []byte) (n int) {
	var seen [256]bool
	for _, c := range text {
		if !seen[c] {
			seen[c] = true
			n++
		}
	}
	return n
}

// areRecords reports whether lines of one width are a log, a list or JSON. Those have a separator in a fixed column.
func areRecords(lines [][]byte) bool {
	first := lines[0]
	if len(lines) == 1 { // base85 has quotes too, but seldom before a colon or a comma
		fields := bytes.Count(first, []byte(`":`)) + bytes.Count(first, []byte(`",`))
		return alphabet(first) < 80 || bytes.Contains(first, []byte(" ")) || fields > len(first)/500
	}
	for i, c := range first {
		if bytes.IndexByte([]byte(" \t/:,;.-_=|\""), c) >= 0 && !slices.ContainsFunc(lines, func(line []byte) bool { return line[i] != c }) {
			return true
		}
	}
	return len(first) < 32 || checksum.Match(first)
}
