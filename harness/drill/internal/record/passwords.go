package record

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/files"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// maxRunbook is how many bytes of a runbook LearnRunbook reads.
const maxRunbook = 1 << 20

// LearnRunbook adds the words of a runbook and of its arguments to those that the output filter allows.
func (r *Recorder) LearnRunbook(path string, args []string) {
	r.learnOwnWords()
	f, err := os.Open(path)
	if err != nil {
		return // running it fails too, and says why
	}
	defer f.Close()
	source, err := io.ReadAll(io.LimitReader(f, maxRunbook))
	if err != nil || bytes.IndexByte(source, 0) >= 0 {
		return
	}
	for i, arg := range args { // as assignments to $1, $2, …
		source = fmt.Appendf(source, "\n%d=%s", i+1, words.Quote(arg))
	}
	r.Output.Learn(string(source))
}

// maskStep returns a step without passwords. It masks the command first, because the other fields may repeat a password from
// the command.
func (r *Recorder) maskStep(s harness.StepRecord) harness.StepRecord {
	s.Command = r.Passwords.Command(s.Command)
	s.Expanded = r.Passwords.Command(s.Expanded)
	s.Input = r.Passwords.Input(s.Command, s.Input)
	s.Output.Stdout = r.Passwords.Output(s.Output.Stdout)
	s.Output.Stderr = r.Passwords.Output(s.Output.Stderr)
	r.maskTexts(&s.Name, &s.Error)
	return s
}

func (r *Recorder) maskTexts(texts ...*string) {
	for _, text := range texts {
		*text = r.Passwords.Text(*text)
	}
}

// maskEvidence masks every string of the evidence, except for the fields in unmasked.
func (r *Recorder) maskEvidence(ev *harness.Evidence) {
	r.maskSettings(ev)

	// A later step may have shown that a word was a password.
	if r.Passwords.Learned() {
		ev.Steps = edited(ev.Steps, func(s *harness.StepRecord) { *s = r.maskStep(*s) })
		ev.Effects = edited(ev.Effects, r.maskEffect)
		ev.RunbookFile.Sources = edited(ev.RunbookFile.Sources, r.maskSource)
	}
	ev.RunbookTrace = r.maskTrace(ev.RunbookTrace, unchanged)
	ev.BackupJob = editedCopy(ev.BackupJob, func(job *harness.BackupJobRecord) {
		job.Trace = editedCopy(job.Trace, r.maskJobTrace)
		job.TraceAfter = editedCopy(job.TraceAfter, r.maskJobTrace)
	})

	r.maskStrings(reflect.ValueOf(ev).Elem(), r.Passwords.Text)
}

// maskSettings masks the settings of etcd.
func (r *Recorder) maskSettings(ev *harness.Evidence) {
	ev.EtcdArgs = edited(ev.EtcdArgs, r.maskSetting)
	for _, s := range []*harness.Settings{&ev.Settings.Before, &ev.Settings.After, &ev.Settings.Restarted} {
		s.Members = maps.Clone(s.Members)
		for host, settings := range s.Members {
			s.Members[host] = edited(settings, r.maskSetting)
		}
	}
}

// maskSetting masks an etcd setting that is a password, and registers it for masking in etcd's log. Other settings stay
// unchanged even if they contain a known password, because checks compare them.
func (r *Recorder) maskSetting(setting *string) {
	r.Passwords.Learn(*setting)
	*setting = password.Mask(*setting)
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

// maskFiles masks the closed transcript and timeline again, because a word may have been recognised as a password only after it
// was written. It also masks etcd's logs, because etcd logs its arguments and its variables.
func (r *Recorder) maskFiles() error {
	if r.Transcript == nil || !r.Passwords.Learned() {
		return nil
	}
	errs := []error{rewrite(filepath.Join(r.Dir, transcriptFile), r.Passwords.Again), rewrite(filepath.Join(r.Dir, timelineFile), r.maskEvents)}
	for _, log := range r.allLogs() {
		errs = append(errs, rewrite(log.file.Name(), r.Passwords.Known))
	}
	return errors.Join(errs...)
}

// maskEvents masks the lines of a timeline.
func (r *Recorder) maskEvents(timeline string) string {
	var masked strings.Builder
	for line := range strings.Lines(timeline) {
		var e harness.Event
		if json.Unmarshal([]byte(line), &e) == nil { // Intact reports any other line
			r.maskTexts(&e.Text)
			_ = json.NewEncoder(&masked).Encode(e) // cannot fail: e was encoded before, and a Builder returns no errors
		}
	}
	return masked.String()
}

// rewrite replaces a file if masking changes it.
func rewrite(path string, mask func(string) string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("mask passwords: %w", err)
	}
	masked := mask(string(text))
	if masked == string(text) {
		return nil
	}
	return files.Replace(path, 0o600, func(w io.Writer) error {
		_, err := io.WriteString(w, masked)
		return err
	})
}
