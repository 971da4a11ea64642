package outfile

import (
	"errors"
	"io"

	"github.com/spf13/pflag"
)

// Set is the output files of a command whose result is a T.
type Set[T any] struct {
	files   []*File
	renders []func(io.Writer, T) error
}

// Add adds a file with its flag.
func (s *Set[T]) Add(flags *pflag.FlagSet, name, usage string, render func(io.Writer, T) error) {
	f := &File{Name: "--" + name}
	flags.StringVar(&f.Path, name, "", usage)
	s.files = append(s.files, f)
	s.renders = append(s.renders, render)
}

// AddText adds a file whose content is rendered as a string.
func (s *Set[T]) AddText(flags *pflag.FlagSet, name, usage string, render func(T) string) {
	s.Add(flags, name, usage, func(w io.Writer, result T) error {
		_, err := io.WriteString(w, render(result))
		return err
	})
}

// Check returns an error if a file cannot be written.
func (s Set[T]) Check() error {
	for _, f := range s.files {
		if err := f.Check(); err != nil {
			return err
		}
	}
	return nil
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
