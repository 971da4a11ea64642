package bastion

import (
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
)

// Masked returns the arguments of etcdctl or etcdutl without passwords.
func Masked(args []string) []string { return password.MaskArgs(args) }

// MaskedCommand is Masked for the words after the name of one of etcd's tools. Others may come before that name: env, a
// variable, a host.
func MaskedCommand(words []string) []string {
	at := slices.IndexFunc(words, func(word string) bool { return slices.Contains(Tools, path.Base(word)) })
	if at < 0 {
		return words
	}
	return slices.Concat(words[:at+1], Masked(words[at+1:]))
}
