package etcdhelp

import (
	"context"
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Server queries one version of etcd for its flags.
type Server struct {
	Version string
	Err     error // the error of a failed query; once set, no flag is reported as missing

	run     func(context.Context, ...string) (string, error)
	answers map[string]string // cached output, by arguments
}

var (
	versionLine = lazyregexp.New(`(?m)^etcd Version: (\S+)`)
	plainName   = lazyregexp.New(`^[a-z][\w-]*$`)
)

// New queries etcd's version. run executes etcd with arguments: see realhost.Images.Etcd.
func New(ctx context.Context, run func(context.Context, ...string) (string, error)) *Server {
	s := &Server{run: run, answers: map[string]string{}}
	output, err := run(ctx, "--version")
	switch match := versionLine.FindStringSubmatch(output); {
	case err != nil:
		s.Err = err
	case match == nil:
		s.Err = fmt.Errorf("etcd --version prints %q", words.FirstLine(output))
	default:
		s.Version = match[1]
	}
	return s
}

// ask returns etcd's output with these arguments.
func (s *Server) ask(ctx context.Context, args ...string) string {
	question := strings.Join(args, " ")
	if answer, asked := s.answers[question]; asked || s.Err != nil {
		return answer
	}
	answer, err := s.run(ctx, args...)
	if err != nil {
		s.Err = fmt.Errorf("etcd %s failed: %w", question, err)
	}
	s.answers[question] = answer
	return answer
}

// LacksFlag reports whether etcd refuses the flag with this name. If the help text does not list the flag, LacksFlag tries it,
// because some flags are hidden.
func (s *Server) LacksFlag(ctx context.Context, name string) bool {
	if !plainName.MatchString(name) || lazyregexp.New(`(?m)^\s*--`+name+`[\s=\[]`).MatchString(s.ask(ctx, "--help")) {
		return false
	}
	// Parsing stops at --help, and "=" keeps the flag from consuming --help as its value.
	return strings.Contains(s.ask(ctx, "--"+name+"=", "--help"), "flag provided but not defined")
}
