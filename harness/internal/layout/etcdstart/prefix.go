package etcdstart

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// withoutPrefixes strips env and wrappers such as nice from a command. It returns the wrapped process, and each wrapper with
// its options. It stops at any other wrapper, which might change etcd's settings or user.
func withoutPrefixes(p etcdconfig.Process) (_ etcdconfig.Process, prefixes [][]string) {
	for {
		w, _ := shellscan.Unwrap(p.Args)
		env := p.Env
		known := w.Tunes()
		if w.Name == "env" {
			env, known = afterEnv(p.Env, w)
		}
		if !known || len(w.Argv) == 0 {
			return p, prefixes
		}
		p.Args = w.Argv
		p.Env = env
		prefixes = append(prefixes, w.Own)
	}
}

// afterEnv returns the variables that env(1) gives to its command. known is false for an option that is not known.
func afterEnv(env []string, w shellscan.Wrapping) (_ []string, known bool) {
	unset := func(name string) {
		env = slices.DeleteFunc(slices.Clone(env), func(v string) bool { return strings.HasPrefix(v, name+"=") })
	}
	for _, option := range w.Options {
		switch option.Flag {
		case "-", "-i", "--ignore-environment":
			env = nil
		case "-u", "--unset":
			unset(option.Value)
		default:
			return nil, false
		}
	}
	for _, assignment := range w.Env {
		name, _, _ := strings.Cut(assignment, "=")
		unset(name)
		env = append(env, assignment)
	}
	return env, true
}
