package harness

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Interruption stops a recovery once, and the recovery is then started again from the beginning. The zero value stops nothing.
type Interruption struct {
	Step  int           // the number of a procedure step, or of a runbook command that changes something, from 1
	After time.Duration // how long after its start the step is stopped; 0 lets the step finish
	Power bool          // the hosts that the step worked on lose their power, and come back
}

// ParseInterruption parses the output of String, such as 7, 7:power, 7:600ms or 7:600ms:power.
func ParseInterruption(text string) (i Interruption, err error) {
	step, more, _ := strings.Cut(text, ":")
	if i.Step, err = strconv.Atoi(step); err != nil || i.Step < 1 {
		return i, fmt.Errorf("%q does not begin with a step number", text)
	}
	if more == "power" || strings.HasSuffix(more, ":power") {
		i.Power = true
		more = strings.TrimSuffix(strings.TrimSuffix(more, "power"), ":")
	}
	if more != "" {
		if i.After, err = time.ParseDuration(more); err != nil || i.After <= 0 {
			return i, fmt.Errorf("%q must be a duration, such as 600ms, or \"power\"", more)
		}
	}
	if i.String() != text && i.After == 0 {
		return i, fmt.Errorf("%q is not a valid interruption (example: %s)", text, i)
	}
	return i, nil
}

func (i Interruption) String() string {
	text := strconv.Itoa(i.Step)
	if i.After > 0 {
		text += ":" + i.After.String()
	}
	if i.Power {
		text += ":power"
	}
	return text
}

// repeatedSuffix ends the names of the steps of the second run.
const repeatedSuffix = ", again"

// Steps returns the steps that run if a procedure of these steps is interrupted: its steps up to the interruption, the
// interruption, and all steps again.
func (i Interruption) Steps(steps []Step) []Step {
	before := slices.Clone(steps[:i.Step])
	again := slices.Clone(steps)
	last := &before[i.Step-1]
	last.Cut = i.After
	stop := Step{Name: "interrupt the procedure", Do: Interrupted{}}
	if i.Power {
		stop = Step{Name: "interrupt the procedure by a power failure", On: last.On, AtOnce: true, Do: Interrupted{Power: true}}
	}
	for n := range again {
		again[n].Name += repeatedSuffix
	}
	return slices.Concat(before, []Step{stop}, again)
}

// Interrupted is an Action: the procedure ends here, and is started again from the beginning.
type Interrupted struct{ Power bool } // the host loses its power, and comes back

func (a Interrupted) String() string {
	if a.Power {
		return Reboot{}.String()
	}
	return "# start again from the beginning"
}

// Do powers the host off and on, if it loses its power.
func (a Interrupted) Do(ctx context.Context, _ Site, on Host, _ string) (Output, error) {
	if !a.Power || on == nil {
		return Output{}, nil
	}
	return powerCycle(ctx, on)
}

// InterruptionRecord is how a recovery was interrupted.
type InterruptionRecord struct {
	Step  int           `json:"step"`
	Name  string        `json:"name,omitempty"` // of the step, or the command
	After time.Duration `json:"after_ns,omitempty"`
	Power bool          `json:"power,omitempty"`
	At    time.Duration `json:"at_ns,omitempty"`    // 0 if the recovery ended before the interruption
	Again time.Duration `json:"again_ns,omitempty"` // when the second run began
	Late  bool          `json:"late,omitempty"`     // the step had ended by itself before it could be stopped
}

// Original returns a step of the second run with the number and the name that it has in the procedure; ok is false for any
// other step. It undoes Interruption.Steps.
func (i InterruptionRecord) Original(s StepRecord) (original StepRecord, ok bool) {
	s.Number -= i.Step + 1
	s.Name = strings.TrimSuffix(s.Name, repeatedSuffix)
	return s, s.By == "" && s.Number > 0
}

// WritesLost is the outcome of the check data-still-there if the recovery's source is intact, but the cluster serves requests
// with acknowledged writes missing. For example, a second restore loses the writes that clients made after the first restore.
const WritesLost = "writes-lost"

// DataCopy describes an etcd database file that was found on a host. If Error is set, it records that the host could not be
// searched.
type DataCopy struct {
	Host string `json:"host"`
	Path string `json:"path,omitempty"`
	// LogHead is a hash of the start of the oldest log file that etcd wrote for this database. It is empty without a log.
	LogHead string `json:"log_head_sha256,omitempty"`
	// Revision is the database's revision as `etcdutl snapshot status` prints it; 0 if it is in use, or damaged.
	Revision int64  `json:"revision,omitempty"`
	Error    string `json:"error,omitempty"` // why the host could not be searched
	// Archive is true if the file is not a database but an archive, which may hold one.
	Archive bool `json:"archive,omitempty"`
	// UnbumpedRevision is the revision before --bump-revision, if a bump was seen to be the database's last change.
	// Otherwise it equals Revision. Absent in evidence of older versions.
	UnbumpedRevision int64 `json:"unbumped_revision,omitempty"`
}
