package dataset

import (
	"bytes"
	"compress/lzw"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"slices"
	"unicode"
	"unicode/utf8"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// SniffBytes is how much of a file's beginning Sniff needs: both meta pages of a database,
// whatever its page size.
const SniffBytes = 128 << 10

// Sniff checks whether a file looks like a snapshot. head is the first SniffBytes of the file, or all of a shorter file, and
// size is negative if unknown. It returns nil if the file may be a snapshot, or else an ErrDamaged that describes the file,
// with a hint. Only the checksum proves that the content is intact.
func Sniff(head []byte, size int64) error {
	switch {
	case size == 0 || (size < 0 && len(head) == 0):
		return hint.Add(Damage("it is empty"), "check whether the backup job's disk was full, or whether the job writes elsewhere")
	case len(bytes.Trim(head, "\x00")) == 0:
		return hint.Add(Damage("it begins with only zeros: the file was allocated but never written"), "take another backup with `etcdctl snapshot save`")
	}
	meta := metaOf(head)
	if meta == nil {
		f := formatOf(head)
		if f.name == "" || f.isCipher() {
			return hint.Add(opaque{"it " + f.is, f.name}, "%s", f.hint)
		}
		return hint.Add(Damage("it "+f.is), "%s", f.hint)
	}
	if meta.version != metaVersion {
		return hint.Add(Damage(fmt.Sprintf("it uses database format %d, but etcd reads only format %d", meta.version, metaVersion)),
			"check which etcd version wrote the file")
	}
	if size < 0 {
		return nil
	}
	rest := size % 512
	body := size
	if rest == sha256.Size {
		body -= sha256.Size
	}
	switch {
	case meta.sound && body < meta.bytes:
		return hint.Add(Damage(fmt.Sprintf("it is truncated: the database should have %d bytes, but only %d are present", meta.bytes, body)),
			"use an older backup; this file may have been copied while it was being written, or the disk may have filled up")
	case rest == 0:
		return hint.Add(Damage("it has no checksum at its end: it is a copy of a data directory's db file, not the output of `etcdctl snapshot save`"),
			"pass --skip-hash-check to accept the file without proof that it is intact; take future backups with `etcdctl snapshot save`")
	case rest != sha256.Size || size == sha256.Size:
		return hint.Add(Damage(fmt.Sprintf("%d bytes is not a valid snapshot size: it is truncated or has extra data", size)),
			"use an older backup; this file may have been copied while it was being written")
	}
	return nil
}

// ErrOpaque is wrapped, together with ErrDamaged, in the error for a file that is encrypted or has an unknown format. Such a
// file may still contain an intact snapshot.
var ErrOpaque = errors.New("its content cannot be inspected")

type opaque struct{ text, cipher string }

func (o opaque) Error() string   { return Damage(o.text).Error() }
func (o opaque) Unwrap() []error { return []error{Damage(o.text), ErrOpaque} }

// CipherOf names the encryption of a file that Sniff has refused with err: "age", "gpg", "openssl", "luks", "ansible-vault",
// "sops", or else "unknown".
func CipherOf(err error) string {
	var o opaque
	if errors.As(err, &o) && o.cipher != "" {
		return o.cipher
	}
	return "unknown"
}

const (
	metaMagic   = 0xED0CDAED // bbolt's magic number
	metaVersion = 2
	metaAt      = 16 // offset in its page, after the page's own header
	metaBytes   = 64
)

// meta is the content of a database's meta page.
type meta struct {
	version uint32
	txid    uint64
	bytes   int64 // total size of the pages in use
	sound   bool  // the meta page's checksum is valid

	pageBytes      int64
	root, freelist uint64 // page numbers
}

// metaOf returns the newest valid meta page of a bbolt database, or the first meta page if neither is valid. It returns nil if
// head is not a database.
func metaOf(head []byte) *meta {
	first := metaAtOffset(head, 0)
	if first == nil || binary.LittleEndian.Uint64(head) != 0 { // also check the page number: zstd output can have the magic at this offset
		return nil
	}
	best := first
	for size := 512; size <= 64<<10; size *= 2 {
		if second := metaAtOffset(head, size); second != nil && second.sound && (!best.sound || second.txid > best.txid) {
			best = second
		}
	}
	return best
}

func metaAtOffset(head []byte, offset int) *meta {
	if len(head) < offset+metaAt+metaBytes {
		return nil
	}
	b := head[offset+metaAt:][:metaBytes]
	if binary.LittleEndian.Uint32(b) != metaMagic {
		return nil
	}
	m := &meta{version: binary.LittleEndian.Uint32(b[4:]), txid: binary.LittleEndian.Uint64(b[48:])}
	sum := fnv.New64a()
	_, _ = sum.Write(b[:56]) // writing to a hash cannot fail
	m.sound = sum.Sum64() == binary.LittleEndian.Uint64(b[56:])
	page := binary.LittleEndian.Uint32(b[8:])
	pages := binary.LittleEndian.Uint64(b[40:])
	if page < 512 || page > 64<<10 || page&(page-1) != 0 || pages > 1<<46/uint64(page) {
		m.sound = false
		return m
	}
	m.pageBytes = int64(page)
	m.bytes = int64(pages) * int64(page)
	m.root = binary.LittleEndian.Uint64(b[16:])
	m.freelist = binary.LittleEndian.Uint64(b[32:])
	return m
}

// DatabaseBytes returns how long a database says it is, or 0 if head does not tell.
func DatabaseBytes(head []byte) int64 {
	if meta := metaOf(head); meta != nil && meta.sound {
		return meta.bytes
	}
	return 0
}

// Format names a file's format by its beginning: "gzip", "zstd", "xz", "bzip2", "lz4", "zlib", "lzw", "zip", "tar", "age",
// "encrypted" for other encryption, "delta" for Gardener's, "plain" for other content that wraps nothing, or "".
func Format(head []byte) string {
	if metaOf(head) != nil || len(bytes.Trim(head, "\x00")) == 0 {
		return "plain"
	}
	f := formatOf(head)
	if f.isCipher() && f.name != "age" {
		return "encrypted"
	}
	return f.name
}

func formatOf(head []byte) format {
	return formats[slices.IndexFunc(formats, func(f format) bool { return f.matches(head) })]
}

const (
	hintUnpack  = "unpack the snapshot first, and pass the unpacked file"
	hintDecrypt = "pass --age-identity or --decrypt-command; the key is needed for a real restore, too"
	hintV2      = "v2 data (`etcdctl backup`) cannot be restored as a snapshot; take backups with `etcdctl snapshot save`"
	hintStream  = "change the backup job to copy the file without a terminal (no -t) and without redirecting messages into it (no 2>&1)"
	noSnapshot  = ", not an etcd snapshot"
	deltaBegins = `[{"etcdEvent"`
)

type format struct {
	name, is, hint string
	matches        func(head []byte) bool
}

func (f format) isCipher() bool { return f.hint == hintDecrypt }

// formats are tried in this order.
var formats = []format{
	{"gzip", "is compressed by gzip" + noSnapshot, hintUnpack, magic(0, "\x1f\x8b\x08")},
	{"zstd", "is compressed by zstd" + noSnapshot, hintUnpack, magic(0, "\x28\xb5\x2f\xfd", "\x50\x2a\x4d\x18")}, // pzstd begins with a skippable frame
	{"xz", "is compressed by xz" + noSnapshot, hintUnpack, magic(0, "\xfd7zXZ\x00")},
	{"lz4", "is compressed by lz4" + noSnapshot, hintUnpack, magic(0, "\x04\x22\x4d\x18", "\x02\x21\x4c\x18")},
	{"zip", "is a zip archive" + noSnapshot, hintUnpack, magic(0, "PK\x03\x04", "PK\x05\x06")},
	{"tar", "is a tar archive" + noSnapshot, hintUnpack, magic(257, "ustar")},
	{"bzip2", "is compressed by bzip2" + noSnapshot, hintUnpack, magic(0, "BZh")},
	{"zlib", "is compressed by zlib" + noSnapshot, hintUnpack, magic(0, "\x78\x01", "\x78\x5e", "\x78\x9c", "\x78\xda")},
	{"lzw", "is compressed by LZW" + noSnapshot, hintUnpack, gardenerLZW},
	{"delta", "is a Gardener delta" + noSnapshot, "pass the directory that contains the backups", magic(0, deltaBegins)},
	{"age", "is encrypted by age" + noSnapshot, hintDecrypt, magic(0, "age-encryption.org/", "-----BEGIN AGE ENCRYPTED FILE-----")},
	{"gpg", "is encrypted by OpenPGP (gpg)" + noSnapshot, hintDecrypt, func(h []byte) bool { return packet(h, 1, 3) || magic(0, "-----BEGIN PGP MESSAGE-----")(h) }},
	{"openssl", "is encrypted by openssl enc" + noSnapshot, hintDecrypt, magic(0, "Salted__", "U2FsdGVkX1")},
	{"luks", "is encrypted by LUKS" + noSnapshot, hintDecrypt, magic(0, "LUKS\xba\xbe")},
	{"ansible-vault", "is encrypted by Ansible Vault" + noSnapshot, hintDecrypt, magic(0, "$ANSIBLE_VAULT;")},
	{"sops", "is encrypted by SOPS" + noSnapshot, hintDecrypt, magic(0, "{\n\t\"data\": \"ENC[")},
	{"plain", "is an OpenPGP signature or key" + noSnapshot, "pass the backup file instead",
		func(h []byte) bool { return len(h) < 16<<10 && packet(h, 2, 6) }},
	{"plain", "is an HTML or XML response from a web server" + noSnapshot, "read the file: it may explain why the backup is missing",
		magic(0, "<?xml", "<!DOCTYPE", "<!doctype", "<html", "<HTML", "<Error")},
	{"plain", "is a write-ahead log, as in a v2 backup" + noSnapshot, hintV2, magic(8, "\x08\x04\x10")}, // a length, and a record of wal.CrcType
	{"plain", "contains only v2 data: it is a .snap file" + noSnapshot, hintV2,
		func(h []byte) bool { return bytes.Contains(h[:min(len(h), 64)], []byte(`{"Root":{"Path":`)) }},
	{"plain", "has text before the snapshot: a log line was written into the same file", hintStream, behindText},
	{"", "is base64 text" + noSnapshot, "pass a --decrypt-command that decodes it", lazyregexp.New(`^[A-Za-z0-9+/\r\n]{1000}`).Match},
	{"plain", "is text" + noSnapshot, "read the file: it may contain the backup job's error message", text},
	{"", "has no etcd database header: it is another kind of file, or uses unknown encryption or compression",
		"pass a file written by `etcdctl snapshot save`, or a --decrypt-command that outputs the snapshot", magic(0, "")},
}

// magic matches files that have one of these byte strings at an offset.
func magic(at int, magics ...string) func([]byte) bool {
	return func(head []byte) bool {
		return slices.ContainsFunc(magics, func(m string) bool { return bytes.HasPrefix(head[min(at, len(head)):], []byte(m)) })
	}
}

// gardenerLZW detects Gardener's LZW files by decompressing their start, because LZW has no magic number (etcd-backup-restore:
// pkg/compressor).
func gardenerLZW(head []byte) bool {
	inside, _ := io.ReadAll(io.LimitReader(lzw.NewReader(bytes.NewReader(head), lzw.LSB, 8), 512)) // an error is expected for other formats
	return metaOf(inside) != nil || bytes.HasPrefix(inside, []byte(deltaBegins))
}

// behindText reports whether a database or a gzip file follows text.
func behindText(head []byte) bool {
	at := bytes.IndexAny(head, "\x00\x1f")
	return at > 0 && text(head[:at]) && (metaOf(head[at:]) != nil || magic(at, "\x1f\x8b\x08")(head))
}

// packet reports whether a file begins with an OpenPGP packet that has one of these tags, and a version from 3 to 6
// (RFC 9580: 4.2, 5). An encrypted message begins with tag 1 or 3, a signature with 2, and a public key with 6.
func packet(head []byte, tags ...byte) bool {
	if len(head) < 6 || head[0]&0x80 == 0 {
		return false
	}
	tag := head[0] >> 2 & 15     // old format
	length := 1 << (head[0] & 3) // the size of the length field
	if head[0]&0x40 != 0 {       // new format
		tag = head[0] & 63
		length = 1
		if head[1] >= 192 {
			length = 2
		}
	}
	return length <= 4 && slices.Contains(tags, tag) && head[1+length] >= 3 && head[1+length] <= 6
}

var logLine = lazyregexp.New(`[[:print:]]{7}\r?\n$`)

// Altered returns an ErrDamaged that explains how a snapshot was corrupted in transit, or nil if it recognizes no such
// corruption.
func Altered(head, tail []byte, size int64) error {
	switch lines := bytes.Count(head, []byte("\n")); {
	case lines >= 4 && lines == bytes.Count(head, []byte("\r\n")):
		return hint.Add(Damage("it was corrupted by passing through a terminal: every LF was converted to CR LF"), hintStream)
	case size > DatabaseBytes(head) && logLine.Match(tail):
		return hint.Add(Damage("it has text after the snapshot: a log line was written into the same file"), hintStream)
	}
	return nil
}

// text reports whether a file begins with printable UTF-8.
func text(head []byte) bool {
	head = bytes.ReplaceAll(head[:min(len(head), 1024)], []byte("\x1b["), nil) // allow ANSI colour sequences
	for len(head) > 0 {
		r, size := utf8.DecodeRune(head)
		if (r == utf8.RuneError && size == 1 && len(head) >= utf8.UTFMax) || (r != utf8.RuneError && !unicode.IsPrint(r) && !unicode.IsSpace(r)) {
			return false
		}
		head = head[size:]
	}
	return true
}
