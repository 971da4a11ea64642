package password

import "github.com/etcd-firedrill/firedrill/harness/lazyregexp"

// privateKeys capture the data of a private key. Each begins with literal text, which makes the search fast.
var privateKeys = []*lazyregexp.Regexp{
	lazyregexp.New(`-----BEGIN [A-Z ]*PRIVATE KEY-----((?:(?:\s|\\+[rn])+[A-Za-z0-9+/=]{16,})+)`),
	lazyregexp.New(`AGE-SECRET-KEY-(?:PQ-)?([0-9A-Z]{20,})`),
	// The same PEM in base64, as in a kubeconfig: "-----BEGIN", and then "PRIVATE KEY-----" at one of three offsets.
	lazyregexp.New(`LS0tLS1CRUdJT\w{0,20}(?:UFJJVkFURSBLRVktLS0t|BSSVZBVEUgS0VZLS0tL|QUklWQVRFIEtFWS0tLS)([A-Za-z0-9+/]+(?:\n[A-Za-z0-9+/]{40,})*)`),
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
