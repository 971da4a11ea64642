package results

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/runsdir"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Goal is the row of the status that a run is to prove.
type Goal struct {
	Row     string // the title of a drill, or one of the constants
	Subject string // the plan's cluster or backups, as results store them
}

// The rows that are not drills.
const (
	RehearsalRow   = "rehearsal"
	RestoreTimeRow = "restore time"
	ClusterDiffRow = "cluster diff"
)

// GoalOfDisaster stands for the rows of all drills of a disaster.
func GoalOfDisaster(disaster, cluster string) Goal {
	return Goal{Row: "all drills of " + disaster, Subject: cluster}
}

func (g Goal) key() string { return fmt.Sprintf("%.6x", sha256.Sum256([]byte(g.Row+"\n"+g.Subject))) }

// Attempt is a run that has begun, and has stored no result. It has failed, was killed, or is still running.
//
// Its file is empty, and the name says everything, so that a full disk can take it. The name is not hidden and ends in .json, so
// that the artifact of a CI job keeps it.
type Attempt struct {
	File    string
	Started time.Time

	key string
}

const attemptLayout = "20060102-150405.000000000Z"

var attemptName = lazyregexp.New(`^(\d{8}-\d{6}\.\d{9}Z)-attempt-([0-9a-f]+)-\d+\.json$`)

// IsFor reports whether the attempt was to prove a goal.
func (a Attempt) IsFor(g Goal) bool { return a.key == g.key() }

// Begin records an attempt in a directory of results. Call end once the result is stored. After an error the run must not start,
// because an older pass would count in its place.
func (g Goal) Begin(dir string, now time.Time) (end func(), err error) {
	_ = runsdir.Make(dir) // storing the result reports this error
	prefix := now.UTC().Format(attemptLayout) + "-attempt-" + g.key() + "-"
	path := filepath.Join(dir, prefix+"0.json")

	file, err := os.CreateTemp(dir, prefix+"*.json")
	if err == nil {
		path = file.Name()
		err = file.Close()
	} else if os.Rename(filepath.Join(dir, Journal), path) == nil { // this needs no inode, and the journal is outdated now
		err = nil
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // without the directory, there is no older pass
		return nil, hint.Add(fmt.Errorf("record the start of the run: %w", err), "%s must be writable", dir)
	}
	return func() { _ = os.Remove(path) }, nil // if the file stays, the result is newer
}

// Attempts are the attempts that a command has recorded, and not yet ended. The zero value has none.
type Attempts struct{ ends map[Goal]func() }

// Begin is like Goal.Begin, for those of the goals that have no attempt yet.
func (a *Attempts) Begin(dir string, now time.Time, goals ...Goal) error {
	if a.ends == nil {
		a.ends = map[Goal]func(){}
	}
	for _, g := range goals {
		if a.ends[g] != nil {
			continue
		}
		end, err := g.Begin(dir, now)
		if err != nil {
			return err
		}
		a.ends[g] = end
	}
	return nil
}

// End ends all attempts. Call it once the result is stored, or other files show that it is missing.
func (a *Attempts) End() {
	for _, end := range a.ends {
		end()
	}
	a.ends = nil
}

// attemptOf reads the name of an attempt's file.
func attemptOf(path string) (_ Attempt, err error) {
	parts := attemptName.FindStringSubmatch(filepath.Base(path))
	started, err := time.Parse(attemptLayout, parts[1])
	return Attempt{File: path, Started: started, key: parts[2]}, err
}
