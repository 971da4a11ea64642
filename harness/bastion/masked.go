package bastion

import (
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
)

// Masked returns the arguments of etcdctl or etcdutl without passwords.
func Masked(args []string) []string { return password.MaskArgs(args) }

// MaskedCommand applies Masked to the words that follow the name of an etcd tool. The name need not be the first word: env, a
// variable assignment or a host may precede it.
func MaskedCommand(words []string) []string {
	at := slices.IndexFunc(words, func(word string) bool { return slices.Contains(Tools, path.Base(word)) })
	if at < 0 {
		return words
	}
	return slices.Concat(words[:at+1], Masked(words[at+1:]))
}
