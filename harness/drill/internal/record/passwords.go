package record

import (
	"reflect"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// maskStep returns a step without the passwords in its command, and without the known ones.
func (r *Recorder) maskStep(s harness.StepRecord) harness.StepRecord {
	for _, command := range []*string{&s.Name, &s.Command, &s.Expanded, &s.Error} {
		*command = r.Passwords.Command(*command)
	}
	for _, output := range []*string{&s.Input, &s.Output.Stdout, &s.Output.Stderr} {
		*output = r.Passwords.Output(*output)
	}
	return s
}

// maskEvidence masks every string of the evidence, except for the fields in unmasked.
func (r *Recorder) maskEvidence(ev *harness.Evidence) {
	r.maskSettings(ev)
	ev.BackupJob = editedCopy(ev.BackupJob, func(job *harness.BackupJobRecord) {
		job.Trace = editedCopy(job.Trace, r.maskJobTrace)
		job.TraceAfter = editedCopy(job.TraceAfter, r.maskJobTrace)
	})

	r.maskStrings(reflect.ValueOf(ev).Elem(), r.Passwords.Command)
}

// editedCopy returns an edited copy of a value, or nil for nil.
func editedCopy[T any](value *T, edit func(*T)) *T {
	if value == nil {
		return nil
	}
	copied := *value
	edit(&copied)
	return &copied
}

// edited returns a copy of a list, with each element edited.
func edited[T any](list []T, edit func(*T)) []T {
	list = slices.Clone(list)
	for i := range list {
		edit(&list[i])
	}
	return list
}
