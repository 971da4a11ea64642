package userdir

import (
	"bytes"
	"crypto/x509"
	"errors"
	"io"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var (
	// credentials are the names of files and directories in which programs keep keys and passwords.
	credentials = []string{".ssh", ".gnupg", ".aws", ".azure", ".kube", ".docker", ".netrc", ".git-credentials", ".vault-token"}
	// keyStores are the extensions of encrypted key stores, whose content cannot be searched.
	keyStores = []string{".p12", ".pfx", ".jks"}
)

// keys match private keys in text. The patterns require key data too, so that a script that only mentions a key does not match.
// Each begins with literal text, which makes the search fast.
var keys = []*lazyregexp.Regexp{
	// PEM, OpenSSH, PGP and ssh.com, also indented, or in a string of JSON.
	lazyregexp.New(`PRIVATE KEY(?: BLOCK)? ?-{4,5}(?:[\s"',+#>]|\\+[rn]|[\w-]+: [^\n\\]*)*[A-Za-z0-9+/]{20}`),
	lazyregexp.New(`Private-Lines: \d+\s`), // PuTTY
	lazyregexp.New(`AGE-SECRET-KEY-(?:PQ-)?1[0-9A-Z]{20}`),
	lazyregexp.New(`client-key-data"?:[\s"'|>-]*[A-Za-z0-9+/]{20}`), // kubeconfig
	lazyregexp.New(`PrivateKey *= *[A-Za-z0-9+/]{43}=`),             // WireGuard
	// "PRIVATE KEY-----" in base64 at each of the three offsets, as in a Secret.
	lazyregexp.New(`UFJJVkFURSBLRVktLS0t`), lazyregexp.New(`BSSVZBVEUgS0VZLS0tL`), lazyregexp.New(`QUklWQVRFIEtFWS0tLS`),
}

// KeyCues returns literal strings for prefiltering with grep. Every private key in a text file contains one of them.
func KeyCues() (cues []string) {
	for _, key := range keys {
		cue, _ := key.LiteralPrefix()
		cues = append(cues, cue)
	}
	return cues
}

// HoldsCredentials reports whether programs keep keys or passwords at a path.
func HoldsCredentials(name string) bool {
	return slices.ContainsFunc(strings.Split(name, "/"), func(part string) bool { return slices.Contains(credentials, part) })
}

// HasPrivateKey reports whether content has a private key. It does not look into compressed files.
func HasPrivateKey(content []byte) bool {
	if bytes.HasPrefix(content, []byte{0xff, 0xfe}) || bytes.HasPrefix(content, []byte{0xfe, 0xff}) { // UTF-16
		content = bytes.ReplaceAll(content, []byte{0}, nil)
	}
	for _, key := range keys {
		if key.Match(content) {
			return true
		}
	}
	_, pkcs8 := x509.ParsePKCS8PrivateKey(content)
	_, pkcs1 := x509.ParsePKCS1PrivateKey(content)
	_, sec1 := x509.ParseECPrivateKey(content)
	return pkcs8 == nil || pkcs1 == nil || sec1 == nil
}

var errPrivateKey = errors.New("it contains a private key")

// A large file is searched in overlapping windows. The overlap is longer than the start of a key with its headers, so no match
// is missed.
const (
	windowSize    = 1 << 20
	windowOverlap = 16 << 10
)

// searchKeys returns errPrivateKey if a file contains a private key. It uses window as its only buffer.
func searchKeys(file io.Reader, window []byte) error {
	const byteOrderMark = 2 // the file's first two bytes stay in every window, to detect UTF-16
	for kept := 0; ; kept = byteOrderMark + copy(window[byteOrderMark:], window[len(window)-windowOverlap:]) {
		n, err := io.ReadFull(file, window[kept:])
		switch {
		case HasPrivateKey(window[:kept+n]):
			return errPrivateKey
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
			return nil
		case err != nil:
			return err
		}
	}
}

// keyFile matches the beginning of a file that is one key.
var keyFile = lazyregexp.New(`\A\s*-----BEGIN (\w+ )?PRIVATE KEY-----`)

// SSHKeys returns the omitted files that look like ssh keys. These are the KeysWithoutCertificate that are in OpenSSH's format,
// or that have no certificate in their directory.
func (c Copy) SSHKeys() (names []string) {
	for _, name := range c.KeysWithoutCertificate() {
		start := c.start(name)
		kind := keyFile.FindSubmatch(start)
		if kind != nil && !bytes.Contains(start, certificate) && (string(kind[1]) == "OPENSSH " || !c.hasCertificateIn(path.Dir(name))) {
			names = append(names, name)
		}
	}
	return names
}

var certificate = []byte("-----BEGIN CERTIFICATE-----")

func (c Copy) hasCertificateIn(dir string) bool {
	return slices.ContainsFunc(c.Files, func(f File) bool { return path.Dir(f.Name) == dir && bytes.Contains(c.start(f.Name), certificate) })
}

// start returns the beginning of a file, or nothing if it cannot be read.
func (c Copy) start(name string) (content []byte) {
	if text, isKept := c.kept[name]; isKept {
		return []byte(text[:min(len(text), windowOverlap)])
	}
	_ = c.withFile(name, func(file *os.File) (err error) {
		content, err = io.ReadAll(io.LimitReader(file, windowOverlap))
		return err
	})
	return content
}
