package results

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/reports"
)

// HistoryFile has a line for each drill and rehearsal that was stored in its directory. It reveals a deleted run, and saves the
// reading of old reports. No pass is ever taken from it. It is hidden, so that firedrill-runs/* matches only results.
const HistoryFile = ".history.jsonl"

// historyEntry is a line of HistoryFile. It has the summary of a drill or of a rehearsal.
type historyEntry struct {
	Directory string             `json:"directory,omitempty"` // its name; "": a run of an earlier release ended without a result
	Drill     *reports.Report    `json:"drill,omitempty"`
	Rehearsal *reports.Rehearsal `json:"rehearsal,omitempty"`

	home string // the directory of its file
}

// AddDrill adds a drill to the history in dir.
func AddDrill(dir string, r reports.Report) error {
	entry := historyEntry{Directory: filepath.Base(r.Directory), Drill: &reports.Report{
		Drill: r.Drill, Scenario: r.Scenario, Runtime: r.Runtime, Started: r.Started, Verdict: r.Verdict, Cluster: r.Cluster,
		Victims: r.Victims, Occurrence: r.Occurrence, Inputs: r.Inputs, Batch: r.Batch, RealHosts: r.RealHosts,
	}}
	if r.Batch != nil {
		entry.Drill.Batch = new(*r.Batch)
		entry.Drill.Batch.Files = nil // a project can have thousands
	}
	if c := r.Complication; c != nil {
		entry.Drill.Complication = &reports.Complication{Name: c.Name, Outcome: c.Outcome}
	}
	if r.GameDay != nil {
		entry.Drill.GameDay = &reports.GameDay{}
	}
	return entry.appendTo(dir)
}

// AddRehearsal adds a rehearsal to the history in dir. name is that of its directory.
func AddRehearsal(dir, name string, r reports.Rehearsal) error {
	summary := &reports.Rehearsal{ID: r.ID, Started: r.Started, Verdict: r.Verdict, Source: r.Source, PlanInputs: r.PlanInputs}
	for _, f := range r.Findings {
		if f.Verdict != harness.Held {
			summary.Findings = append(summary.Findings, harness.Finding{Check: f.Check, Kind: f.Kind, Verdict: f.Verdict})
		}
	}
	return historyEntry{Directory: name, Rehearsal: summary}.appendTo(dir)
}

// appendTo does nothing if dir does not exist, because no result is stored then.
func (e historyEntry) appendTo(dir string) error {
	line, err := json.Marshal(e)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(filepath.Join(dir, HistoryFile), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	_, err = file.Write(append(line, '\n')) // one write, so that the lines of concurrent commands do not mix
	return errors.Join(err, file.Close())
}

// readHistory returns the entries of a file, and the numbers of its damaged lines.
func readHistory(file string) (entries []historyEntry, damaged []int, err error) {
	text, err := wholefile.Read(file)
	for i, line := range slices.Collect(bytes.Lines(text)) {
		var e historyEntry
		if json.Unmarshal(line, &e) == nil && (e.Drill != nil || e.Rehearsal != nil) {
			entries = append(entries, e)
		} else if len(bytes.TrimSpace(line)) > 0 {
			damaged = append(damaged, i+1)
		}
	}
	return entries, damaged, err
}
