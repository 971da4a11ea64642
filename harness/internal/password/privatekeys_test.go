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
	} {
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
