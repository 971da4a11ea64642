package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/files"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// paper is a file that a command writes besides its output: a page, metrics, results of
// tests. Others may read it at any time, so it is replaced as a whole. Devices such as
// /dev/stdout are written to, and links are followed. It may also be an object in a bucket.
type paper struct {
	flag string    // with its dashes
	path string    // "": not wanted; s3://BUCKET/PATH: see bucketpaper.go
	to   io.Writer // always written to, in place of a file: there is no flag
}

// possible returns an error if the file cannot be written, before hours of drills.
func (p paper) possible() error {
	if p.path == "" {
		return nil
	}
	if strings.HasPrefix(p.path, bucketScheme) {
		return p.possibleInBucket()
	}
	path, mode, err := p.target()
	if err == nil && mode.IsRegular() {
		var draft *os.File
		if draft, err = files.Draft(path); err == nil {
			err = errors.Join(draft.Close(), os.Remove(draft.Name()))
		}
	}
	if err != nil {
		return hint.Add(fmt.Errorf("%s: %w", p.flag, err), "the directory must exist and be writable")
	}
	return nil
}

// before returns what the file holds, nothing if it does not exist.
func (p paper) before() ([]byte, error) {
	if strings.HasPrefix(p.path, bucketScheme) {
		return p.beforeInBucket()
	}
	text, err := os.ReadFile(p.path)
	if p.path == "" || errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", p.flag, err)
	}
	return text, nil
}

// replace writes the file.
func (p paper) replace(write func(io.Writer) error) error {
	if p.to != nil {
		return write(p.to)
	}
	if p.path == "" {
		return nil
	}
	if strings.HasPrefix(p.path, bucketScheme) {
		return p.replaceInBucket(write)
	}
	path, mode, err := p.target()
	if err == nil && mode.IsRegular() {
		err = files.Replace(path, mode, write)
	} else if err == nil {
		var f *os.File
		if f, err = os.OpenFile(path, os.O_WRONLY, 0); err == nil {
			err = errors.Join(write(f), f.Close())
		}
	}
	if err != nil {
		return fmt.Errorf("%s: %w", p.flag, err)
	}
	return nil
}

// target returns the file behind links, and the mode that it has or will have.
func (p paper) target() (path string, mode fs.FileMode, err error) {
	path, err = filepath.EvalSymlinks(p.path)
	if errors.Is(err, fs.ErrNotExist) {
		return p.path, 0o644, nil
	}
	if err != nil {
		return "", 0, err
	}
	info, err := os.Stat(path)
	if err != nil {
		return "", 0, err
	}
	if info.IsDir() {
		return "", 0, fmt.Errorf("%s is a directory", p.path)
	}
	return path, info.Mode(), nil
}

// reportPaper is a paper with a report on something: drills, or a sweep.
type reportPaper[T any] struct {
	paper
	usage  string
	render func(io.Writer, T) error
}

type reportPapers[T any] []reportPaper[T]

// flags adds a flag for each.
func (all reportPapers[T]) flags(f *pflag.FlagSet) {
	for i := range all {
		if p := &all[i]; p.to == nil {
			f.StringVar(&p.path, p.flag[len("--"):], "", p.usage)
		}
	}
}

// possible is paper.possible for each.
func (all reportPapers[T]) possible() error {
	for _, p := range all {
		if err := p.possible(); err != nil {
			return err
		}
	}
	return nil
}

// write writes all of them, also after one has failed.
func (all reportPapers[T]) write(of T) error {
	var errs []error
	for _, p := range all {
		errs = append(errs, p.replace(func(w io.Writer) error { return p.render(w, of) }))
	}
	return errors.Join(errs...)
}

// drillPapers are those of drills. GitHub Actions reads annotations from standard error too, and there they do not
// disturb --json.
func drillPapers() reportPapers[[]render.Outcome] {
	papers := reportPapers[[]render.Outcome]{
		{paper{flag: "--report"}, "write the reports as -o json prints them into a `file`", func(w io.Writer, drills []render.Outcome) error {
			for _, d := range drills {
				if d.Err == nil {
					if err := render.JSON(w, d.Report); err != nil {
						return err
					}
				}
			}
			return nil
		}},
		{paper{flag: "--junit"}, "write a JUnit `file`", render.JUnit},
		{paper{flag: "--html"}, "write an HTML page, one self-contained `file`", render.HTML},
		{paper{flag: "--markdown"}, "write a Markdown `file` for a pull request or a CI job's summary", func(w io.Writer, drills []render.Outcome) error {
			_, err := io.WriteString(w, render.Markdown(drills))
			return err
		}},
	}
	if os.Getenv("GITHUB_ACTIONS") == "true" {
		papers = append(papers, reportPaper[[]render.Outcome]{paper: paper{to: os.Stderr}, render: render.GitHubAnnotations})
	}
	return papers
}
