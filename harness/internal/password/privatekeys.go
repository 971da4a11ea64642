package password

import "github.com/etcd-firedrill/firedrill/harness/lazyregexp"

// The first line of a private key in PEM or of PGP, and a header that may follow it.
const (
	keyBegins = `-----BEGIN [A-Z ]*PRIVATE KEY(?: BLOCK)?-----`
	keyHeader = `(?:Proc-Type|DEK-Info|Version|Comment): [^\n\\]*`

	// The same in base64, as in a kubeconfig: "-----BEGIN", and then "PRIVATE KEY-----" at one of three offsets.
	encodedKeyBegins = `LS0tLS1CRUdJT\w{0,20}(?:UFJJVkFURSBLRVktLS0t|BSSVZBVEUgS0VZLS0tL|QUklWQVRFIEtFWS0tLS)`
)

// privateKeys capture the data of a private key. Each begins with literal text, which makes the search fast.
var privateKeys = []*lazyregexp.Regexp{
	lazyregexp.New(keyBegins + `(?:(?:\s|\\+[rn])+` + keyHeader + `)*((?:(?:\s|\\+[rn]|["'],\s*["'])+[A-Za-z0-9+/=]{16,})+)`),
	lazyregexp.New(`AGE-SECRET-KEY-(?:PQ-)?([0-9A-Z]{20,})`),
	lazyregexp.New(encodedKeyBegins + `([A-Za-z0-9+/]+(?:\n[A-Za-z0-9+/]{40,})*)`),
}

// keyLine captures a line of a key's data, without an escaped line break before it.
var keyLine = lazyregexp.New(`(?:\\[rn])?([A-Za-z0-9+/=]{16,})`)

// learnPrivateKeys remembers each line of the private keys in a text, because output is also recorded line by line.
func (m *Masker) learnPrivateKeys(text string) {
	for _, pattern := range privateKeys {
		for _, key := range pattern.FindAllStringSubmatch(text, -1) {
			for _, line := range keyLine.FindAllStringSubmatch(key[1], -1) {
				m.remember(secret{text: line[1]})
			}
		}
	}
}

// The lines of a private key. Ansible quotes them, and pdsh puts a host's name before each.
var (
	beginsKey     = lazyregexp.New(keyBegins + `["',\s]*$|` + encodedKeyBegins + `[A-Za-z0-9+/]{0,60}\s*$`)
	beforeKeyData = lazyregexp.New(`^\s*$|` + keyHeader)
	firstKeyData  = lazyregexp.New(`([A-Za-z0-9+/=]{64,})["',\s]*$`)
	lastKeyData   = lazyregexp.New(`(^|[\s"'])(?:[A-Za-z0-9+/=]{4}){1,3}(["',\s]*)$`)
	laterKeyData  = lazyregexp.New(`([A-Za-z0-9+/=]{16,})["',\s]*$`)
)

// Stream masks output that is shown line by line. It is not safe for concurrent use.
type Stream struct {
	Masker *Masker

	keyData *lazyregexp.Regexp // matches the next line of a private key; nil outside of one
	echo    echoFilter
}

// NextCommand declares that the shell has begun another command, so that the next line is not a part of a value.
func (s *Stream) NextCommand() { s.echo = echoFilter{} }

// Line is like Masker.Text for the next line. It also masks a private key or an echoed value that began on an earlier line.
func (s *Stream) Line(line string) string {
	switch {
	case beginsKey.MatchString(line):
		s.keyData = firstKeyData
	case s.keyData == nil, beforeKeyData.MatchString(line):
	case s.keyData.MatchString(line):
		s.Masker.mu.Lock()
		s.Masker.remember(secret{text: s.keyData.FindStringSubmatch(line)[1]})
		s.Masker.mu.Unlock()
		s.keyData = laterKeyData
	case s.keyData == laterKeyData: // the rest is too short to be masked wherever it appears
		s.keyData = nil
		line = lastKeyData.ReplaceAllString(line, "${1}"+mask+"${2}")
	default:
		s.keyData = nil
	}
	return s.Masker.textAfter(&s.echo, line)
}
