package userdir

import (
	"bytes"
	"crypto/x509"
	"errors"
	"io"
	"regexp"
)

var (
	// credentials are the names of files and directories in which programs keep keys and passwords.
	credentials = []string{".ssh", ".gnupg", ".aws", ".azure", ".kube", ".docker", ".netrc", ".git-credentials", ".vault-token"}
	// keyStores are the extensions of encrypted key stores, whose content cannot be searched.
	keyStores = []string{".p12", ".pfx", ".jks"}
)

// keys match private keys in text. Each needs the key's data too, so that a script may mention a key. Each begins with
// literal text, because that makes the search fast.
var keys = []*regexp.Regexp{
	// PEM, OpenSSH, PGP and ssh.com, also indented, or in a string of JSON.
	regexp.MustCompile(`PRIVATE KEY(?: BLOCK)? ?-{4,5}(?:[\s"',+#>]|\\+[rn]|[\w-]+: [^\n\\]*)*[A-Za-z0-9+/]{20}`),
	regexp.MustCompile(`Private-Lines: \d+\s`), // PuTTY
	regexp.MustCompile(`AGE-SECRET-KEY-(?:PQ-)?1[0-9A-Z]{20}`),
	regexp.MustCompile(`client-key-data"?:[\s"'|>-]*[A-Za-z0-9+/]{20}`), // kubeconfig
	regexp.MustCompile(`PrivateKey *= *[A-Za-z0-9+/]{43}=`),             // WireGuard
	// "PRIVATE KEY-----" in base64 at each of the three offsets, as in a Secret.
	regexp.MustCompile(`UFJJVkFURSBLRVktLS0t`), regexp.MustCompile(`BSSVZBVEUgS0VZLS0tL`), regexp.MustCompile(`QUklWQVRFIEtFWS0tLS`),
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

var errPrivateKey = errors.New("it holds a private key")

// A large file is searched in windows. They overlap by more than the beginning of a key with its headers.
const (
	windowSize    = 1 << 20
	windowOverlap = 16 << 10
)

// searchKeys returns errPrivateKey if a file has one. It needs no memory but the window.
func searchKeys(file io.Reader, window []byte) error {
	const byteOrderMark = 2 // stays in the window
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
