package store

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// Secrets are the parts of credentials for S3 servers that must not be recorded
// where a program prints them. Nor do they print or encode themselves. The zero
// value has none.
type Secrets struct{ parts []string } // the longest first

// Format prints that these are credentials, whatever the verb.
func (Secrets) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, redacted) }

// MarshalText encodes that these are credentials, in JSON too.
func (Secrets) MarshalText() ([]byte, error) { return []byte(redacted), nil }

// minSecret is the length from which a part counts as a secret. A shorter one is
// an access key that is also a name, such as "admin", and would be found in other
// words; servers do not accept secrets that short.
const minSecret = 8

// SecretsOf returns the credentials that a store was opened with, if any (it may be
// nil), and those in our environment, which the programs that we start inherit.
func SecretsOf(s Store) Secrets {
	var parts []string
	for _, name := range []string{
		"AWS_ACCESS_KEY_ID", "AWS_ACCESS_KEY", "AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY", "AWS_SESSION_TOKEN", "AWS_SECURITY_TOKEN",
	} {
		parts = append(parts, os.Getenv(name))
	}
	if b, ok := s.(*bucket); ok {
		parts = append(parts, b.known.parts()...)
	}
	return secretsOf(parts)
}

func secretsOf(parts []string) Secrets {
	parts = slices.DeleteFunc(parts, func(part string) bool { return len(part) < minSecret })
	slices.SortFunc(parts, func(a, b string) int { return cmp.Or(cmp.Compare(len(b), len(a)), strings.Compare(a, b)) })
	return Secrets{slices.Compact(parts)}
}

// Redact replaces them in a text.
func (s Secrets) Redact(text string) string {
	var pairs []string
	for _, part := range s.parts {
		pairs = append(pairs, part, redacted)
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// Writer replaces them in what is written to it, even if they come in pieces. It
// holds back what may be the beginning of one until more comes, or Close.
func (s Secrets) Writer(to io.Writer) io.WriteCloser {
	var quoted []string
	for _, part := range s.parts {
		quoted = append(quoted, regexp.QuoteMeta(part))
	}
	return &redacting{secrets: s, any: lazyregexp.New(strings.Join(quoted, "|")), to: to}
}

// redacting takes writes from several goroutines, as what it writes to may.
type redacting struct {
	secrets Secrets
	any     *lazyregexp.Regexp // finds the first secret, and the longest of those that begin there
	to      io.Writer

	mu   sync.Mutex
	held []byte
}

func (r *redacting) Write(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.pass(slices.Concat(r.held, p), false); err != nil {
		return 0, err
	}
	return len(p), nil
}

// Close writes what is still held, and leaves the writer below open.
func (r *redacting) Close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.pass(r.held, true)
}

// pass writes the text without secrets, and holds back its end if a secret may
// begin there and more is to come.
func (r *redacting) pass(text []byte, last bool) error {
	var out []byte
	for {
		end := len(text)
		if !last {
			end = r.secrets.begun(text)
		}
		found := r.any.FindIndex(text)
		if len(r.secrets.parts) == 0 || found == nil || found[0] >= end { // a longer one may begin at end
			out = append(out, text[:end]...)
			r.held = text[end:]
			break
		}
		out = append(append(out, text[:found[0]]...), redacted...)
		text = text[found[1]:]
	}
	if len(out) == 0 {
		return nil
	}
	_, err := r.to.Write(out)
	return err
}

// begun returns where the beginning of a secret stands at the end of a text; the
// text's length if none does.
func (s Secrets) begun(text []byte) int {
	first := len(text)
	for _, part := range s.parts {
		for at := max(0, len(text)-len(part)+1); at < first; at++ {
			if part[:len(text)-at] == string(text[at:]) {
				first = at
			}
		}
	}
	return first
}
