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

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Secrets holds the S3 credential strings that must be redacted from recorded program output. Printing or encoding a Secrets
// does not reveal them. The zero value is empty.
type Secrets struct{ parts []string } // the longest first

// Format prints a fixed placeholder for every verb.
func (Secrets) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, redacted) }

// MarshalText returns a fixed placeholder, which JSON encoding uses too.
func (Secrets) MarshalText() ([]byte, error) { return []byte(redacted), nil }

// minSecret is the minimum length of a string to redact. Servers do not accept shorter secret keys, so a shorter string is an
// access key such as "admin", which would also match ordinary text.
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

// Redact replaces the secrets in text with a placeholder.
func (s Secrets) Redact(text string) string {
	var pairs []string
	for _, part := range s.parts {
		pairs = append(pairs, part, redacted)
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// Writer returns a writer that redacts the secrets, even if one is split across writes. It buffers a possible prefix of a
// secret until the next Write or Close.
func (s Secrets) Writer(to io.Writer) io.WriteCloser {
	var quoted []string
	for _, part := range s.parts {
		quoted = append(quoted, regexp.QuoteMeta(part))
	}
	return &redacting{secrets: s, any: lazyregexp.New(strings.Join(quoted, "|")), to: to}
}

// redacting is the writer that Secrets.Writer returns. It is safe for concurrent use, because the underlying writer may be.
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

// Close flushes the buffered text. It does not close the underlying writer.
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
		if len(r.secrets.parts) == 0 || found == nil || found[0] >= end { // a longer secret may begin at end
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

// begun returns the start of the longest suffix of text that is an incomplete secret, or len(text) if there is none.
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
