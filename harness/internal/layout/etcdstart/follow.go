package etcdstart

import (
	"errors"
	"io/fs"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var (
	// ErrNoEtcd says that a command line was followed to its end without meeting etcd.
	ErrNoEtcd = errors.New("the command does not start etcd")
	// ErrUnknown says that a script may well start etcd, and that firedrill cannot tell how.
	ErrUnknown = errors.New("which firedrill cannot analyze")
)

// Host is a host or a container as a script sees it. Any error from its methods ends the analysis, except fs.ErrNotExist from
// Stat.
type Host interface {
	// IsScript reports whether a program is a shell script that ReadFile can read.
	IsScript(program string) bool
	ReadFile(name string) (string, error)
	Stat(name string) (fs.FileInfo, error)
	// Output returns the output that a program other than etcd would have, and whether it would succeed.
	Output(args []string) (output string, ok bool)
	// Starts is called for each program that is neither etcd nor a script, possibly more than once.
	Starts(etcdconfig.Process)
}

// CachingHost is a Host whose scripts are parsed only once in Lenient mode.
type CachingHost interface {
	Host
	Cache() *memo.Cache
}

// Mode says how commands with an unknown effect are treated.
type Mode int

const (
	// Strict fails with ErrUnknown. It is for callers that start etcd without its script.
	Strict Mode = iota
	// Lenient assumes that unknown commands succeed. It is for scripts that a host really runs.
	Lenient
)

// Start describes how etcd is started.
type Start struct {
	Etcd     etcdconfig.Process
	Prefixes [][]string // the wrappers that run etcd, such as ionice, each with its options
	Writes   []string   // the targets of the scripts' redirections. Lenient only
	ByScript bool       // a shell runs before etcd
	Detached bool       // a script does not wait for its background job. Strict only
}

const etcdName = `etcd([-_.]?v?\d[\d.]*)?`

var (
	etcdProgram  = lazyregexp.New(`(^|/)` + etcdName + `$`)
	etcdInScript = lazyregexp.New(`(\s|bin/)` + etcdName + `(\s+[-"$\\]|\s*$)`)
)

// IsEtcd reports whether a program has a name of etcd, such as /usr/bin/etcd or etcd-v3.5.21.
func IsEtcd(program string) bool { return etcdProgram.MatchString(program) }

// Likely reports whether a command line runs etcd, or a shell with a script that seems to.
func Likely(args []string) bool {
	if len(args) == 0 {
		return false
	}
	p, _ := withoutPrefixes(etcdconfig.Process{Args: args})
	return IsEtcd(p.Args[0]) || (shellscan.IsShell(p.Args[0]) && etcdInScript.MatchString(strings.Join(p.Args, " ")))
}

// maxScripts limits how deeply scripts may call scripts, to stop infinite recursion.
const maxScripts = 8

// Follow returns the etcd that a process starts.
func Follow(p etcdconfig.Process, host Host, mode Mode) (Start, error) {
	return follow(p, host, mode, 0)
}

// follow implements Follow. depth is the number of scripts that led to p.
func follow(p etcdconfig.Process, host Host, mode Mode, depth int) (start Start, err error) {
	for ; depth < maxScripts; depth++ {
		var prefixes [][]string
		p, prefixes = withoutPrefixes(p)
		start.Prefixes = append(start.Prefixes, prefixes...)
		var script Script
		_, isEngine := shellscan.ReadEngineCall(p.Args) // docker may be a script, as on a drill's hosts
		switch program := p.Args[0]; {
		case !isEngine && host.IsScript(program):
			script = Script{File: program, Params: append([]string{"--"}, p.Args[1:]...)}
		case shellscan.IsShell(program):
			script = ScriptOf(p.Args[1:])
		case IsEtcd(program):
			start.Etcd = p
			return start, nil
		default:
			host.Starts(p)
			return Start{}, ErrNoEtcd
		}
		start.ByScript = true
		reader := scriptReader{host: host, mode: mode, depth: depth, start: &start}
		if p, err = reader.read(script, p); err != nil {
			return Start{}, err
		}
	}
	return Start{}, ErrNoEtcd
}

// Script is the script that a shell is asked to run. Without File and Text, it comes from the standard input.
type Script struct {
	File, Text string
	Params     []string // the arguments for `set`: options, "--" and the positional parameters
	Ignored    []string // the shell's options that may have an effect, and that are not in Params
}

// ScriptOf reads the arguments of a shell.
func ScriptOf(args []string) Script {
	shell, _ := shellscan.Unwrap(append([]string{"sh"}, args...))
	script := Script{File: shell.File, Text: shell.Script}
	for _, o := range shell.Options {
		switch {
		case slices.Contains([]string{"-a", "-e", "-f", "-u"}, o.Flag):
			script.Params = append(script.Params, o.Flag)
		case o.Flag == "-o" && slices.Contains([]string{"allexport", "errexit", "noglob", "nounset", "pipefail"}, o.Value):
			script.Params = append(script.Params, o.Flag, o.Value)
		case !slices.Contains([]string{"-c", "-s", "-x"}, o.Flag): // -x only traces
			script.Ignored = append(script.Ignored, o.Flag)
		}
	}
	script.Params = slices.Concat(script.Params, []string{"--"}, shell.Params)
	return script
}

// FileOf returns the program that a command line runs, or the file that it gives to a shell. It is "" for `sh -c`.
func FileOf(args []string) string {
	p, _ := withoutPrefixes(etcdconfig.Process{Args: args})
	if shellscan.IsShell(p.Args[0]) {
		return ScriptOf(p.Args[1:]).File
	}
	return p.Args[0]
}
