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
