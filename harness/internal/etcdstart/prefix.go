package etcdstart

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcdconfig"
)

var (
	// tuners run the command in their arguments, and change neither its settings nor its user.
	tuners = []string{"chrt", "ionice", "nice", "nohup", "numactl", "prlimit", "setsid", "stdbuf", "taskset"}
	// tunerOption matches their options and the values of these.
	tunerOption = regexp.MustCompile(`^([-+\d].*|none|realtime|best-effort|idle|all|L|f+)$`)
)

// withoutPrefixes returns the process that env and the tuners at the start of a command line run, and their own words.
func withoutPrefixes(p etcdconfig.Process) (_ etcdconfig.Process, prefixes [][]string) {
	for {
		next := p
		switch program := path.Base(p.Args[0]); {
		case program == "env":
			next = afterEnv(p)
		case slices.Contains(tuners, program):
			next.Args = p.Args[1:]
			for len(next.Args) > 0 && tunerOption.MatchString(next.Args[0]) {
				next.Args = next.Args[1:]
			}
		default:
			return p, prefixes
		}
		if len(next.Args) == 0 {
			return p, prefixes
		}
		prefixes = append(prefixes, p.Args[:len(p.Args)-len(next.Args)])
		p = next
	}
}

// afterEnv returns the process that env(1) runs. It has no arguments if there is none, or if an option is not known.
func afterEnv(p etcdconfig.Process) etcdconfig.Process {
	unset := func(name string) {
		p.Env = slices.DeleteFunc(slices.Clone(p.Env), func(v string) bool { return strings.HasPrefix(v, name+"=") })
	}
	for p.Args = p.Args[1:]; len(p.Args) > 0; p.Args = p.Args[1:] {
		word := p.Args[0]
		switch name, value, assigns := strings.Cut(word, "="); {
		case word == "--":
		case word == "-", word == "-i", word == "--ignore-environment":
			p.Env = nil
		case (word == "-u" || word == "--unset") && len(p.Args) > 1:
			p.Args = p.Args[1:]
			unset(p.Args[0])
		case name == "--unset":
			unset(value)
		case strings.HasPrefix(word, "-"):
			return etcdconfig.Process{}
		case assigns:
			unset(name)
			p.Env = append(p.Env, word)
		default:
			return p
		}
	}
	return p
}
