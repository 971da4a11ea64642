package runbook

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Checksums identify the content of a runbook, and of the files that are copied with it. Each is a SHA-256 in hex.
type Checksums struct {
	Runbook   string
	UsedFiles string

	IsOutdatedStarter bool // the runbook was generated from an older template

	source *checksumSource
}

type checksumSource struct {
	runbook *Runbook
	files   userdir.Sums
}

// ReadChecksums takes the arguments of Load, with the name of the cluster. It does not parse the runbook, and needs none of its
// variables. The cluster's files and the plan's file are no part of UsedFiles.
func ReadChecksums(cache *memo.Cache, file, cluster, plan string, o Options, omit ...string) (sums Checksums, err error) {
	r := &Runbook{Kind: KindOf(file), Name: filepath.Base(file), Options: o, lister: userdir.Lister{Cache: cache}}
	if _, err := os.Stat(file); err != nil {
		return sums, fmt.Errorf("read the runbook: %w", err)
	}
	if err := r.readFiles(file, omit); err != nil {
		return sums, err
	}
	sums.Runbook = fmt.Sprintf("%x", sha256.Sum256([]byte(r.Source)))
	sums.IsOutdatedStarter = starter.IsOutdated(r.Source)

	elsewhere := r.namesOf(plan)
	if !slices.Contains(layout.Builtins, cluster) {
		elsewhere = r.namesOf(plan, cluster)
	}
	files, err := r.Files.Sums(func(name string) bool {
		return name != r.Name && !slices.ContainsFunc(elsewhere, func(other string) bool { return strings.HasPrefix(name+"/", other+"/") })
	})
	sums.UsedFiles = files.Total()
	sums.source = &checksumSource{r, files}
	return sums, err
}

// namesOf converts paths to names in r.Files. A link to a file keeps its own name.
func (r *Runbook) namesOf(paths ...string) (names []string) {
	for _, file := range paths {
		file = filepath.Clean(file)
		dir, err := userdir.Resolve(filepath.Dir(file))
		if err != nil {
			continue // a missing file is not listed
		}
		if name, err := filepath.Rel(r.Files.Dir, filepath.Join(dir, filepath.Base(file))); err == nil {
			names = append(names, name)
		}
	}
	return names
}

// Compared are the files on which the result of a runbook may depend.
type Compared struct {
	Dir   string // absolute, without links
	Files userdir.Sums
	// WithUnread also has the documents and the spare versions that the runbook does not read. They may reveal a secret.
	WithUnread userdir.Sums

	runbook *Runbook
	code    []string // of the runbook and Files, without comments
}

// maxSearched is how many bytes of a file are searched for the names of runbooks and programs.
const maxSearched = 1 << 20

// Compared returns the copied files. It leaves out firedrill's results, those of the plan's runbooks that this one does not call,
// and the documents and spare versions that it does not read. isResult gets the name and the start of a file.
func (c Checksums) Compared(runbooks []string, isResult func(name string, start []byte) bool) (Compared, error) {
	r := c.source.runbook
	others := r.namesOf(runbooks...)
	all, err := c.comparedWithout(nil, others, isResult)
	all.WithUnread = all.Files
	unread := slices.DeleteFunc(all.Files.Names(), func(name string) bool {
		return slices.Contains(others, name) || (!userdir.IsDocument(name) && !r.isSpare(name))
	})

	for err == nil && len(unread) > 0 { // a file that is read may name a further one
		var some Compared
		some, err = c.comparedWithout(unread, others, isResult)
		read := r.readBy(some.code, unread)
		if len(read) == 0 {
			some.WithUnread = all.Files
			return some, err
		}
		unread = slices.DeleteFunc(unread, func(name string) bool { return slices.Contains(read, name) })
	}
	return all, err
}

// comparedWithout is Compared for a known list of unread files. others are the names of the plan's runbooks.
func (c Checksums) comparedWithout(unread, others []string, isResult func(name string, start []byte) bool) (Compared, error) {
	r := c.source.runbook
	o := r.Options
	values := slices.Concat(o.Args, o.Env, o.Input, slices.Sorted(maps.Values(o.Set)))
	code := []string{r.codeOf(r.Name, r.Source), ": " + strings.Join(values, " ")} // the values are arguments, not commands

	uncalled := map[string]string{}
	var files userdir.Sums
	for _, f := range c.source.files {
		if slices.Contains(unread, f.Name) {
			continue
		}
		if f.Link != "" {
			files = append(files, f)
			continue
		}
		start, err := r.Files.ReadStart(f.Name, maxSearched)
		switch {
		case err != nil:
			return Compared{}, err
		case isResult(f.Name, start):
			continue
		case slices.Contains(others, f.Name):
			uncalled[f.Name] = r.codeOf(f.Name, string(start))
		case neverRun.MatchString(f.Name):
		case !isPage(f.Name) && !bytes.Contains(start, []byte{0}): // documents and binary files have arbitrary words
			code = append(code, r.codeOf(f.Name, string(start)))
		}
		files = append(files, f)
	}

	for i := 0; i < len(code); i++ { // a called runbook may call another
		for _, name := range r.calledBy(code[i], slices.Sorted(maps.Keys(uncalled))) {
			code = append(code, uncalled[name])
			delete(uncalled, name)
		}
	}
	files = slices.DeleteFunc(files, func(f userdir.Sum) bool {
		_, isUncalled := uncalled[f.Name]
		return isUncalled
	})
	return Compared{Dir: r.Files.Dir, Files: files, runbook: r, code: code}, nil
}

// neverRun matches the files that `firedrill init` writes for other programs. They are compared, but call no runbook.
var neverRun = lazyregexp.New(`(^|/)(\.github/workflows/[^/]+\.ya?ml|\.gitlab-ci\.yml|firedrill\.schema\.json)$`)

// starterAdvice matches the name of another starter in a message, such as "run: rebuild.sh".
var starterAdvice = lazyregexp.New(`\b([Rr]un:?|use) (restore|rebuild|replace-member|free-quota)\.sh`)

func isPage(name string) bool {
	_, is := KindOf(name).(*Page)
	return is
}

// codeOf returns a file of the project without comments, and without a starter's advice, library and facts. In a page, # can be
// root's prompt, so those lines stay.
func (r *Runbook) codeOf(name, text string) string {
	hasAdvice := analyzed(r, r.Source, "is generated", func() bool { return starter.IsGenerated(r.Source) })
	return analyzed(r, text, [...]any{"code", hasAdvice, isPage(name)}, func() string {
		text = starter.WithoutFacts(starter.Outline(text))
		if hasAdvice {
			text = starterAdvice.ReplaceAllString(text, "")
		}
		if isPage(name) {
			return text
		}
		return comments.ReplaceAllString(text, "")
	})
}

// analyzed runs each analysis of a text once, because the runbooks of a plan share most of their files.
func analyzed[T any](r *Runbook, text string, analysis any, analyze func() T) T {
	result, _ := memo.Get(r.lister.Cache, text, analysis, func() (T, error) { return analyze(), nil })
	return result
}

// WithMatches returns the paths, and the files that match them as patterns.
func WithMatches(paths []string) []string {
	all := slices.Clone(paths)
	for _, pattern := range paths {
		matches, _ := filepath.Glob(pattern) // an invalid pattern is treated as a literal path
		all = append(all, matches...)
	}
	return all
}
