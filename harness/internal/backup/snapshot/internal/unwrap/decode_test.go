package unwrap

import (
	"fmt"
	"strings"
	"testing"
)

func TestTheUsersCommandOpensOnlyContentThatMayBeABackup(t *testing.T) {
	const byOpenSSL, byAge = "Salted__12345678", "age-encryption.org/v1\n"
	for name, c := range map[string]struct {
		entry, head string
		want        string
	}{
		"a file by openssl":      {"", byOpenSSL, "command, opaque true"},
		"a file by age":          {"", byAge, "command, opaque true"},
		"encoded text":           {"", "data: " + strings.Repeat("abcXYZ0189", minBlock), "command, opaque true"},
		"an unknown format":      {"", "\x01\xfe\x00\x02", "command, opaque false"},
		"a backup in an archive": {"member/snap/db", byOpenSSL, "command, opaque false"},
		"a secret in an archive": {"token", byOpenSSL, "encrypted, opaque false"},
	} {
		l := &layer{walk: &walk{DecryptCommand: "cat"}, entry: c.entry}
		format := l.wrapping([]byte(c.head))
		if got := fmt.Sprintf("%s, opaque %t", format, l.opaque > 0); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
