package password

import (
	"crypto/sha512"
	"encoding/base64"
	"encoding/pem"
	"strconv"
	"strings"
	"testing"
)

func TestPrivateKeysAreMasked(t *testing.T) {
	data := sha512.Sum512(nil)
	asPEM := func(kind string) string { return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: data[:]})) }
	key := asPEM("RSA PRIVATE KEY")
	line := strings.Split(key, "\n")[1]
	encoded := base64.StdEncoding.EncodeToString([]byte(key))
	identity := strings.Repeat("1QZ7K", 11)

	for text, part := range map[string]string{
		key:                           line,
		asPEM("PRIVATE KEY"):          line,
		strconv.Quote(key):            line,
		"client-key-data: " + encoded: encoded[60:100],
		"AGE-SECRET-KEY-" + identity:  identity,

		asPEM("PGP PRIVATE KEY BLOCK"):                                line,
		strings.Replace(key, "\n", "\nProc-Type: 4,ENCRYPTED\n\n", 1): line,
		strings.ReplaceAll(key, "\n", "\",\n  \""):                    line,
	} {
		stream := Stream{Masker: &Masker{}}
		for printed := range strings.SplitSeq(text, "\n") {
			if got := stream.Line(printed); strings.Contains(got, part) {
				t.Errorf("got the line %q, want no key", got)
			}
		}
		if got := new(Masker).Text(text) + Mask(text); strings.Contains(got, part) {
			t.Errorf("got %q, want no key", got)
		}
	}

	var m Masker
	if certificate := asPEM("CERTIFICATE"); m.Text(certificate) != certificate {
		t.Errorf("got %q, want the certificate", m.Text(certificate))
	}
	m.Text(key)
	if got := m.Known(line); got != mask {
		t.Errorf("got %q for a line of a known key, want %s", got, mask)
	}
}

func TestNoLineOfAKeyIsShown(t *testing.T) {
	data := sha512.Sum512(nil)
	key := string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: data[:54]}))
	lines := strings.Split(key, "\n")
	encoded := base64.StdEncoding.EncodeToString([]byte(key))

	for _, c := range []struct {
		name, file string
		printed    []string
	}{
		{"a short last line", "", lines[:3]},
		{"wrapped base64", "", []string{encoded[:76], encoded[76:152]}},
		{"a part of a user's file", key, lines[1:2]},
	} {
		stream := Stream{Masker: &Masker{}}
		stream.Masker.LearnFile("admin.pem", c.file)
		var got string
		for _, line := range c.printed {
			got = stream.Line(line)
		}
		if got != mask {
			t.Errorf("%s: got %q, want %s", c.name, got, mask)
		}
	}
}

func TestTheLinesAfterAKeyStayVisible(t *testing.T) {
	stream := Stream{Masker: &Masker{}}
	for _, line := range []string{"-----BEGIN PRIVATE KEY-----", "/etc/kubernetes/manifests", strings.Repeat("0a", 32)} {
		if got := stream.Line(line); got != line {
			t.Errorf("got %q, want %q", got, line)
		}
	}
}
