package clusterdiff

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// File is the name of the stored result. It is hidden, so that a pattern such as firedrill-runs/* matches only drills.
const File = ".cluster-diff.json"

// Verdict says whether a cluster directory matches its nodes.
type Verdict string

// The verdicts. Only Unchanged is a pass.
const (
	Unchanged  Verdict = "unchanged"  // the directory matches the nodes, possibly after --update
	Changed    Verdict = "changed"    // at least one difference remains
	Incomplete Verdict = "incomplete" // no difference was found, but a node was not read completely
)

// Result is one comparison of a cluster directory with its nodes. It has no content of files, because CI jobs publish it.
type Result struct {
	Time        time.Time `json:"time"`
	Cluster     string    `json:"cluster"` // the directory, relative to the working directory
	Verdict     Verdict   `json:"verdict"`
	Differences []Finding `json:"differences,omitempty"` // those that remain
	Unread      []Finding `json:"unread,omitempty"`
	Updated     []Finding `json:"updated,omitempty"` // the differences that --update has removed
	Edits       []Finding `json:"edits,omitempty"`   // the user's own changes to the directory
	Notes       []Finding `json:"notes,omitempty"`
	Regenerate  []string  `json:"regenerate,omitempty"` // the starter runbooks that do not fit the directory

	Subject   string `json:"subject,omitempty"`     // the directory, relative to its plan; "": it has none
	WasUpdate bool   `json:"was_update,omitempty"`  // the command had --update
	NoJobRuns bool   `json:"no_job_runs,omitempty"` // the nodes have backup jobs, but none is scheduled
	Checksum  string `json:"checksum,omitempty"`    // of the directory when the command ended

	StarterJobWorks bool `json:"starter_job_works,omitempty"` // every member was read, and no finding is about the starter job
}

// Finding is a difference, or the reason why something could not be compared.
type Finding struct {
	Host string `json:"host,omitempty"` // "": the whole cluster
	Text string `json:"text"`
}

// String returns the text with its host.
func (f Finding) String() string {
	if f.Host == "" {
		return f.Text
	}
	return f.Host + ": " + f.Text
}

// Save replaces the result in a directory of results, which it creates if necessary.
func Save(dir string, r Result) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return files.Replace(filepath.Join(dir, File), 0o600, func(w io.Writer) error { return json.NewEncoder(w).Encode(r) })
}

// Load reads the result that Save wrote to dir. If the file does not exist, the error matches fs.ErrNotExist.
func Load(dir string) (Result, error) {
	name := filepath.Join(dir, File)
	text, err := os.ReadFile(name)
	if err != nil {
		return Result{}, err
	}

	var r Result
	err = json.Unmarshal(text, &r)
	if err == nil && (r.Time.IsZero() || r.Verdict == "") {
		err = errors.New("the time or the verdict is missing")
	}
	if err != nil {
		return Result{}, hint.Add(fmt.Errorf("read %s: %w", name, err), "run `firedrill cluster diff` again")
	}
	return r, nil
}
