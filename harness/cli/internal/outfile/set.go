package outfile

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Set is the output files of a command whose result is a T.
type Set[T any] struct {
	files   []*File
	renders []func(io.Writer, T) error
}

// Add adds a file with its flag.
func (s *Set[T]) Add(flags *pflag.FlagSet, name, usage string, render func(io.Writer, T) error) *File {
	f := &File{Name: "--" + name}
	flags.StringVar(&f.Path, name, "", usage)
	s.files = append(s.files, f)
	s.renders = append(s.renders, render)
	return f
}

// AddText adds a file whose content is rendered as a string.
func (s *Set[T]) AddText(flags *pflag.FlagSet, name, usage string, render func(T) string) {
	s.Add(flags, name, usage, func(w io.Writer, result T) error {
		_, err := io.WriteString(w, render(result))
		return err
	})
}

// Check returns an error if a file cannot or must not be written.
func (s Set[T]) Check() error {
	for i, f := range s.files {
		if err := f.Check(); err != nil {
			return err
		}
		for _, other := range s.files[:i] {
			if f.isAt(other.Path) {
				return hint.Add(fmt.Errorf("%s and %s name the same file", other.Name, f.Name), "give each output a file of its own")
			}
		}
	}
	return nil
}

// isAt reports whether a path leads to the same object or regular file.
func (f File) isAt(path string) bool {
	if f.Path == "" || path == "" || harness.InS3(path) {
		return path != "" && path == f.Path
	}
	resolve := func(name string) string {
		name, _ = filepath.Abs(name)
		t, _ := locate(name)
		return t.path
	}
	return resolve(path) != "" && resolve(path) == resolve(f.Path)
}

// Clear discards the earlier outputs, except for those that the command reads.
func (s Set[T]) Clear(inputs ...string) (err error) {
	for _, f := range s.files {
		isRead := func(input string) bool {
			return f.isAt(input) || (harness.InS3(input) && strings.HasPrefix(f.Path, strings.TrimSuffix(input, "/")+"/"))
		}
		if !slices.ContainsFunc(inputs, isRead) {
			err = errors.Join(err, f.Clear())
		}
	}
	return err
}

// Write writes all files, also after one has failed.
func (s Set[T]) Write(result T) (err error) {
	for i, f := range s.files {
		err = errors.Join(err, f.Write(func(w io.Writer) error { return s.renders[i](w, result) }))
	}
	return err
}

// WriteBy is like Write, but renders each file with the function that renders holds for its flag, such as "--html".
func (s Set[T]) WriteBy(renders map[string]func(io.Writer) error) (err error) {
	for _, f := range s.files {
		err = errors.Join(err, f.Write(renders[f.Name]))
	}
	return err
}
