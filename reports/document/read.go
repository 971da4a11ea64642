package document

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// Document is one result. Exactly one of Drill, Rehearsal and Sweep is set.
type Document struct {
	Drill     *reports.Report
	Rehearsal *reports.Rehearsal
	Sweep     *policy.Result

	File string // the source file; set by the caller of Read
}

// Read calls take for each result in text, in order. Any other JSON document is an error. Read stops at the first error, and
// adds the line number to it.
func Read(text []byte, take func(Document) error) error {
	return reports.Documents(text, func(_ int, d *json.Decoder) error {
		var one json.RawMessage
		if err := d.Decode(&one); err != nil {
			return err
		}
		is, err := decode(one)
		if err != nil {
			return err
		}
		return take(is)
	})
}

// decode chooses the result type from the document's "kind" key. Drill reports have no kind. Neither do rehearsal reports from
// older versions, which are recognized by their "rehearsal" key.
func decode(text json.RawMessage) (Document, error) {
	var head struct {
		Kind      string `json:"kind"`
		Rehearsal string `json:"rehearsal"`
	}
	if err := json.Unmarshal(text, &head); err != nil {
		return Document{}, err
	}
	switch {
	case head.Kind == policy.Kind:
		r, err := policy.Decode(text)
		return Document{Sweep: &r}, err
	case head.Kind == reports.RehearsalKind, head.Kind == "" && head.Rehearsal != "":
		r, err := reports.DecodeRehearsal(bytes.NewReader(text))
		return Document{Rehearsal: &r}, err
	case head.Kind != "":
		return Document{}, fmt.Errorf("a document of kind %q contains no runs", head.Kind)
	}
	r, err := reports.Decode(bytes.NewReader(text))
	return Document{Drill: &r}, err
}

// ID returns a string that uniquely identifies the result.
func (d Document) ID() string {
	switch {
	case d.Rehearsal != nil:
		return "rehearsal " + d.Rehearsal.ID
	case d.Sweep != nil:
		return sweepID(*d.Sweep)
	}
	return "drill " + d.Drill.Drill
}

// sweepID identifies a sweep by its start and its first drill. The start alone is not enough, because the jobs of a CI matrix can
// begin in the same second.
func sweepID(r policy.Result) string {
	id := "policy " + r.Policy.Name + r.Started.String()
	for _, run := range r.Runs {
		if run.Drill != "" { // a broken run has no drill
			return id + " " + run.Drill
		}
	}
	return id
}
