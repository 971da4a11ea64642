package userdir

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// TLSFile is a file in PEM with a certificate, the key of a certificate, or both.
type TLSFile struct {
	Name           string
	Mode           fs.FileMode
	Certificate    *x509.Certificate // the file's first certificate, or the certificate that matches its key
	HasCertificate bool
	HasKey         bool
}

// TLSFiles returns the files, copied or omitted, that contain a certificate or a certificate's key. The result contains no key
// material.
func (c Copy) TLSFiles() (found []TLSFile) {
	var keys []string
	for _, o := range c.Omitted {
		if o.Reason == errPrivateKey.Error() {
			keys = append(keys, o.Name)
		}
	}
	names := slices.Clone(keys)
	for _, f := range c.Files {
		if f.Mode.IsRegular() && f.Size <= windowOverlap { // a larger file would be a bundle of public CAs
			names = append(names, f.Name)
		}
	}
	for _, name := range names {
		if cert := firstCertificate(c.start(name)); cert != nil {
			found = append(found, TLSFile{Name: name, Mode: c.mode(name), Certificate: cert, HasCertificate: true, HasKey: slices.Contains(keys, name)})
		}
	}
	certificates := slices.Clone(found)
	for _, name := range keys {
		if cert := certificateOfKey(name, c.start(name), certificates); cert != nil {
			found = append(found, TLSFile{Name: name, Mode: c.mode(name), Certificate: cert, HasKey: true})
		}
	}
	return found
}

// KeysWithoutCertificate returns the omitted files that consist of one PEM key and are not listed by TLSFiles.
func (c Copy) KeysWithoutCertificate() (names []string) {
	tlsFiles := sync.OnceValue(c.TLSFiles)
	for _, o := range c.Omitted {
		isKey := o.Reason == errPrivateKey.Error() && keyFile.Match(c.start(o.Name))
		if isKey && !slices.ContainsFunc(tlsFiles(), func(f TLSFile) bool { return f.Name == o.Name }) {
			names = append(names, o.Name)
		}
	}
	return names
}

func (c Copy) mode(name string) fs.FileMode {
	info, err := os.Stat(filepath.Join(c.Dir, name))
	if err != nil {
		return 0o600
	}
	return info.Mode().Perm()
}

// pemStart matches the beginning of a PEM file, including the description that openssl may print first. It does not match a
// script or manifest with embedded PEM.
var pemStart = lazyregexp.New(`\A\s*(-----BEGIN |Certificate:\n|Bag Attributes|subject=)`)

// firstCertificate returns the first certificate of a file in PEM, or nil.
func firstCertificate(content []byte) *x509.Certificate {
	at := bytes.Index(content, certificate)
	if at < 0 || !pemStart.Match(content) {
		return nil
	}
	block, _ := pem.Decode(content[at:])
	if block == nil {
		return nil
	}
	cert, _ := x509.ParseCertificate(block.Bytes) // nil for a damaged one
	return cert
}

// certificateOfKey returns the certificate that matches a key-only file, or nil. An encrypted key cannot be compared, so it is
// matched by file name.
func certificateOfKey(name string, content []byte, certificates []TLSFile) *x509.Certificate {
	if !pemStart.Match(content) || bytes.Contains(content, certificate) {
		return nil
	}
	stem := func(name string) string { return strings.TrimSuffix(strings.TrimSuffix(name, path.Ext(name)), "-key") }
	for _, f := range certificates {
		_, err := tls.X509KeyPair(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: f.Certificate.Raw}), content)
		if err == nil || (bytes.Contains(content, []byte("ENCRYPTED")) && stem(f.Name) == stem(name)) {
			return f.Certificate
		}
	}
	return nil
}
