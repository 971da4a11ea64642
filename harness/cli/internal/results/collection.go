package results

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// Collection has all results at some locations. Call Open before reading it, and Close when the evidence is no longer needed.
type Collection struct {
	Locations    []string // as for Read, or archives
	MayBeEmpty   bool     // a location without results is no error
	SkipsDamaged bool     // neither is a damaged archive or cluster diff in a directory
	Judge        Judge
	Stdin        io.Reader
	Warn         func(string)

	Runs       []*Run // the oldest first, each only once
	Diffs      []Diff
	Attempts   []Attempt
	Unreadable []string // the paths that were skipped
	Unfinished []string // the directories of drills that have only a timeline

	files     []foundFile
	history   []historyEntry
	temporary []string
}

// foundFile is a file that has not been read yet.
type foundFile struct {
	path  string
	shown string // differs from path inside an archive
}

// Open finds the results. It evaluates no evidence, except for a drill without a readable report.
func (c *Collection) Open(ctx context.Context) error {
	for _, location := range c.Locations {
		if err := c.addLocation(ctx, location); err != nil {
			return err
		}
	}
	if err := c.readFiles(ctx); err != nil {
		return err
	}
	c.mergeHistory()
	slices.SortStableFunc(c.Runs, func(a, b *Run) int { return a.Started().Compare(b.Started()) })
	return nil
}

// Close removes the unpacked archives.
func (c *Collection) Close() (err error) {
	for _, dir := range c.temporary {
		err = errors.Join(err, os.RemoveAll(dir))
	}
	return err
}

func (c *Collection) addLocation(ctx context.Context, location string) error {
	if harness.InS3(location) {
		objects, err := readBucket(ctx, location)
		if err != nil {
			return err
		}
		runs, err := runsIn(objects...)
		c.Runs = append(c.Runs, runs...)
		return err
	}

	count := func() int { return len(c.files) + len(c.history) + len(c.Diffs) + len(c.Attempts) }
	before := count()
	err := c.addPath(foundFile{location, location}, 0)
	if err == nil && count() == before && !c.MayBeEmpty {
		return noResults(location, []string{Sweep, Report, Rehearsal})
	}
	return err
}

// addPath adds a directory, an archive or a file. depth is the number of archives around it.
func (c *Collection) addPath(f foundFile, depth int) error {
	if info, err := os.Stat(f.path); err == nil && info.IsDir() {
		return c.addDirectory(f, depth)
	}

	switch name := filepath.Base(f.path); {
	case archiveName.MatchString(name):
		return c.addArchive(f, depth)
	case name == DiffFile:
		diff, err := LoadDiff(filepath.Dir(f.path))
		c.Diffs = append(c.Diffs, diff)
		return err
	case attemptName.MatchString(name):
		attempt, err := attemptOf(f.shown)
		c.Attempts = append(c.Attempts, attempt)
		return err
	case name == HistoryFile:
		entries, damaged, err := readHistory(f.path)
		for _, line := range damaged {
			c.Warn(fmt.Sprintf("line %d of %s is damaged, so a deleted run may go unnoticed", line, f.shown))
		}
		for _, e := range entries {
			e.home = filepath.Dir(f.shown)
			c.history = append(c.history, e)
		}
		return err
	case name == Timeline:
		c.Unfinished = append(c.Unfinished, filepath.Dir(f.shown))
	default:
		c.files = append(c.files, f)
	}
	return nil
}

func (c *Collection) addDirectory(dir foundFile, depth int) error {
	paths, err := walk(dir.path, []string{Sweep, Report, Rehearsal, evidenceFile, Timeline}, func(name string) bool {
		return name == HistoryFile || name == DiffFile || artifactName.MatchString(name) || attemptName.MatchString(name)
	})
	if err != nil {
		return err
	}
	for _, found := range paths {
		relative, err := filepath.Rel(dir.path, found)
		if err != nil {
			return err
		}
		shown := filepath.Join(dir.shown, relative)
		if err := c.addPath(foundFile{found, shown}, depth); err != nil && c.SkipsDamaged {
			c.skip(shown, err)
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (c *Collection) skip(name string, reason error) {
	c.Unreadable = append(c.Unreadable, name)
	c.Warn(name + " is skipped: " + words.FirstLine(reason.Error()))
}

// maxArchiveDepth allows for GitHub's artifact, which is a zip file around evidence.tar.gz.
const maxArchiveDepth = 2

func (c *Collection) addArchive(archive foundFile, depth int) error {
	if depth == maxArchiveDepth {
		return hint.Add(fmt.Errorf("%s is inside too many archives", archive.shown), "unpack the outer archive first")
	}
	dir, err := os.MkdirTemp("", "firedrill-results-")
	if err != nil {
		return err
	}
	c.temporary = append(c.temporary, dir)

	if err := unpack(archive.path, dir); err != nil {
		return hint.Default(fmt.Errorf("unpack %s: %w", archive.shown, err), "pass the complete artifact of a CI job, as a zip or tar.gz file")
	}
	return c.addDirectory(foundFile{dir, archive.shown}, depth+1)
}

func (c *Collection) readFiles(ctx context.Context) error {
	summaries := map[string]*reports.Report{}
	for _, e := range c.history {
		summaries[e.Directory] = e.Drill
	}

	runs := make([][]*Run, len(c.files))
	unreadable := make([]error, len(c.files))
	err := inParallel(ctx, len(c.files), func(i int) (err error) {
		f := c.files[i]
		dir := filepath.Dir(f.path)
		isOfDrill := slices.Contains([]string{Report, evidenceFile}, filepath.Base(f.path))
		if isOfDrill && (exists(filepath.Join(dir, evidenceFile)) || exists(filepath.Join(dir, Timeline))) {
			runs[i], unreadable[i] = c.readDrill(f, summaries[filepath.Base(dir)])
			return nil
		}

		text, err := readFile(c.Stdin, f.path)
		if err == nil {
			runs[i], err = runsIn(File{f.shown, text})
		}
		return err
	})
	for i, reason := range unreadable {
		if reason != nil {
			c.skip(filepath.Dir(c.files[i].shown), reason)
		}
	}
	c.Runs = append(c.Runs, slices.Concat(runs...)...)
	return err
}

// readDrill identifies the drill in a run directory by the cheapest source: its summary, its report, or its evidence.
func (c *Collection) readDrill(f foundFile, summary *reports.Report) ([]*Run, error) {
	run := &Run{Drill: summary, File: filepath.Dir(f.shown), dir: filepath.Dir(f.path)}
	if summary != nil {
		return []*Run{run}, nil
	}

	report, err := readReport(run.dir)
	if err != nil {
		report, err = c.Judge(run.dir)
	}
	if err != nil {
		return nil, err
	}
	run.Drill = &report
	return []*Run{run}, nil
}

func readReport(dir string) (reports.Report, error) {
	text, err := wholefile.Read(filepath.Join(dir, Report))
	if err != nil {
		return reports.Report{}, err
	}
	return reports.Decode(bytes.NewReader(text))
}

func runsIn(files ...File) (runs []*Run, err error) {
	documents, err := Documents(files)
	if errors.Is(err, ErrNone) { // a shard that broke leaves an empty file
		return nil, nil
	}
	for _, d := range documents {
		runs = append(runs, &Run{Document: d, Home: filepath.Dir(filepath.Dir(d.File))})
	}
	return runs, err
}

// mergeHistory adds the runs that only the history has. Of the copies of a run, it keeps the one with evidence.
func (c *Collection) mergeHistory() {
	all := c.Runs
	for _, e := range c.history {
		run := &Run{Drill: e.Drill, Rehearsal: e.Rehearsal, File: e.Directory, Absence: Deleted, Home: e.home}
		if e.Directory == "" && e.Drill != nil { // the other drills of its command reveal the gap
			continue
		} else if e.Directory == "" {
			run.Absence = Unfinished
		}
		all = append(all, run)
	}

	c.Runs = nil
	positions := map[string]int{}
	for _, run := range all {
		id := run.ID()
		if run.Absence == Unfinished { // it has no ID
			id += run.Started().String()
		}
		if i, isCopy := positions[id]; !isCopy {
			positions[id] = len(c.Runs)
			c.Runs = append(c.Runs, run)
		} else if run.HasEvidence() && !c.Runs[i].HasEvidence() {
			c.Runs[i] = run
		}
	}
}
