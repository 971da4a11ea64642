package policy

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/etcd-firedrill/firedrill/reports"
)

// Kind is the value of Result.Kind.
const Kind = "policy"

// ErrOther says that a document is not the result of a sweep.
var ErrOther = errors.New("not the result of a policy sweep")

// Encode writes the result as indented JSON, the form of sweep.json.
func (r Result) Encode(w io.Writer) error {
	e := reports.NewEncoder(w)
	e.SetIndent("", "  ")
	if err := e.Encode(r); err != nil {
		return fmt.Errorf("write the result of policy %s: %w", r.Policy.Name, err)
	}
	return nil
}

// Decode reads what Encode wrote. A document of another kind is ErrOther. Another schema
// version and impossible measurements are errors too. Unknown keys are ignored.
func Decode(text []byte) (Result, error) {
	var head struct {
		Kind   string `json:"kind"`
		Schema int    `json:"schema"`
	}
	if err := json.Unmarshal(text, &head); err != nil {
		return Result{}, fmt.Errorf("read a sweep: %w", err)
	}
	if head.Kind != Kind {
		return Result{}, fmt.Errorf("read a sweep: %w", ErrOther)
	}
	if head.Schema != SchemaVersion {
		return Result{}, fmt.Errorf("read a sweep: the schema version is %d, but this firedrill reads version %d", head.Schema, SchemaVersion)
	}
	var r Result
	if err := json.Unmarshal(text, &r); err != nil {
		return Result{}, fmt.Errorf("read a sweep: %w", err)
	}
	if err := (Plan{Policy: r.Policy, Sweep: r.Sweep}).Validate(); err != nil {
		return Result{}, fmt.Errorf("read a sweep: invalid plan: %w", err)
	}
	for i, run := range r.Runs {
		if err := run.valid(); err != nil {
			return Result{}, fmt.Errorf("read a sweep: run %d: %w", i+1, err)
		}
	}
	r.upgrade()
	return r, nil
}

// DecodeRun reads one run, as a line of runs.jsonl has it.
func DecodeRun(line []byte) (Run, error) {
	var r Run
	if err := json.Unmarshal(line, &r); err != nil {
		return Run{}, fmt.Errorf("read a run: %w", err)
	}
	if err := r.valid(); err != nil {
		return Run{}, fmt.Errorf("read a run: %w", err)
	}
	return r, nil
}

func (r Run) valid() error {
	switch {
	case r.Procedure == "" || r.Size <= 0 || r.Number < 1:
		return errors.New("the procedure, size or run number is missing")
	case r.Took < 0 || r.Removed < 0 || r.DatabaseBytes < 0 || r.Recovered < 0 || r.Unrecovered < 0 || r.RecoveryTime() < 0 || r.NetworkBytes < 0:
		return errors.New("a measurement is negative")
	case r.Loss != nil && (r.Loss.LostMS < 0 || r.Loss.LostWrites < 0 || r.Loss.AgeMS < 0 || r.Loss.BoundMS < 0):
		return errors.New("the data loss is negative")
	case r.Schedule != nil && (r.Schedule.Interval <= 0 || r.Schedule.RarestInterval < r.Schedule.Interval):
		return errors.New("the intervals of the backup schedule are not positive, or not in order")
	}
	for phase, ms := range r.Phases {
		if ms < 0 {
			return fmt.Errorf("the duration of phase %s is negative", phase)
		}
	}
	if i := slices.IndexFunc(r.Backups, Backup.negative); i >= 0 {
		return fmt.Errorf("a measurement of backup %s is negative", r.Backups[i].Name)
	}
	if i := slices.IndexFunc(r.Hosts, HostTimes.negative); i >= 0 {
		return fmt.Errorf("a duration on host %s is negative", r.Hosts[i].Host)
	}
	return nil
}
