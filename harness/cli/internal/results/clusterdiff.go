package results

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// This file stores the result of the last `firedrill cluster diff`, for `firedrill status`. It connects to no node.

// DiffFile is the name of the stored result. It is hidden, so that a pattern such as firedrill-runs/* matches only drills.
const DiffFile = ".cluster-diff.json"

// DiffVerdict says whether a cluster directory matches its nodes.
type DiffVerdict string

// The verdicts. Only DiffUnchanged is a pass.
const (
	DiffUnchanged  DiffVerdict = "unchanged"  // the directory matches the nodes, possibly after --update
	DiffChanged    DiffVerdict = "changed"    // at least one difference remains
	DiffIncomplete DiffVerdict = "incomplete" // no difference was found, but a node was not read completely
)

// Diff is one comparison of a cluster directory with its nodes. It has no content of files, because CI jobs publish it.
type Diff struct {
	Time        time.Time     `json:"time"`
	Cluster     string        `json:"cluster"` // the directory, relative to the working directory
	Verdict     DiffVerdict   `json:"verdict"`
	Differences []DiffFinding `json:"differences,omitempty"` // those that remain
	Unread      []DiffFinding `json:"unread,omitempty"`
	Updated     []DiffFinding `json:"updated,omitempty"` // the differences that --update has removed
	Edits       []DiffFinding `json:"edits,omitempty"`   // the user's own changes to the directory
	Notes       []DiffFinding `json:"notes,omitempty"`
	Regenerate  []string      `json:"regenerate,omitempty"` // the starter runbooks that do not fit the directory

	Subject   string `json:"subject,omitempty"`     // the directory, relative to its plan; "": it has none
	WasUpdate bool   `json:"was_update,omitempty"`  // the command had --update
	NoJobRuns bool   `json:"no_job_runs,omitempty"` // the nodes have backup jobs, but none is scheduled
	Checksum  string `json:"checksum,omitempty"`    // of the directory when the command ended

	StarterJobWorks bool `json:"starter_job_works,omitempty"` // every member was read, and no finding is about the starter job
}

// DiffFinding is a difference, or the reason why something could not be compared.
type DiffFinding struct {
	Host string `json:"host,omitempty"` // "": the whole cluster
	Text string `json:"text"`
}

// String returns the text with its host.
func (f DiffFinding) String() string {
	if f.Host == "" {
		return f.Text
	}
	return f.Host + ": " + f.Text
}

// SaveDiff replaces the result in a directory of results, which it creates if necessary.
func SaveDiff(dir string, r Diff) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return files.Replace(filepath.Join(dir, DiffFile), 0o600, func(w io.Writer) error { return json.NewEncoder(w).Encode(r) })
}

// LoadDiff reads the result that SaveDiff wrote to dir. If the file does not exist, the error matches fs.ErrNotExist.
func LoadDiff(dir string) (Diff, error) {
	name := filepath.Join(dir, DiffFile)
	text, err := wholefile.Read(name)
	if err != nil {
		return Diff{}, err
	}

	var r Diff
	err = json.Unmarshal(text, &r)
	if err == nil && (r.Time.IsZero() || r.Verdict == "") {
		err = errors.New("the time or the verdict is missing")
	}
	if err != nil {
		return Diff{}, hint.Add(fmt.Errorf("read %s: %w", name, err), "run `firedrill cluster diff` again")
	}
	return r, nil
}
