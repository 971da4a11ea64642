package bastion

import "github.com/etcd-firedrill/firedrill/harness/internal/password"

// Masked returns the arguments of etcdctl or etcdutl without passwords.
func Masked(args []string) []string { return password.MaskArgs(args) }
