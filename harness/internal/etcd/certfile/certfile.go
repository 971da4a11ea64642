package certfile

import (
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"slices"
)

// File is a PEM file, cut around its first certificate.
type File struct {
	Leaf          *x509.Certificate
	Before, After []byte
}

// Parse returns an error if the content has no certificate.
func Parse(content []byte) (File, error) {
	before, _, _ := bytes.Cut(content, []byte("-----BEGIN CERTIFICATE-----"))
	block, after := pem.Decode(content[len(before):])
	if block == nil {
		return File{}, errors.New("the file contains no PEM certificate")
	}
	leaf, err := x509.ParseCertificate(block.Bytes)
	return File{Leaf: leaf, Before: before, After: after}, err
}

// WithName returns the content with one more name in the certificate. Its key, serial number and validity stay.
func (f File) WithName(name string, authority tls.Certificate) ([]byte, error) {
	leaf := *f.Leaf
	leaf.DNSNames = append(slices.Clone(leaf.DNSNames), name)
	der, err := x509.CreateCertificate(rand.Reader, &leaf, authority.Leaf, leaf.PublicKey, authority.PrivateKey)
	if err != nil {
		return nil, err
	}
	return slices.Concat(f.Before, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), f.After), nil
}
