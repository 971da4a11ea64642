package results

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/document"
	"github.com/etcd-firedrill/firedrill/reports/trend"
)

// ErrNone is returned for files without any result.
var ErrNone = errors.New("there is no report in these files")

// Drills decodes drill reports. It returns an error if accept rejects a report, or if a drill appears twice and would be
// counted twice.
func Drills(files []File, accept func(reports.Report) error) (drills []reports.Report, err error) {
	positions := map[string]string{} // by the drill's ID
	for _, f := range files {
		before := len(drills)
		var refused error
		err := reports.DecodeAll(bytes.NewReader(f.Text), func(line int, r reports.Report) error {
			refused = accept(r)
			if refused == nil && r.Drill != "" && positions[r.Drill] != "" {
				refused = hint.Add(fmt.Errorf("duplicate report: drill %s already appears %s", r.Drill, positions[r.Drill]), "pass each report only once")
			}
			positions[r.Drill] = fmt.Sprintf("on line %d of %s", line, f.Name)
			drills = append(drills, r)
			return refused
		})
		if err == nil && len(drills) == before {
			err = errors.New("the file contains no reports")
		}
		if refused == nil {
			err = hint.Add(err, "firedrill run --json prints reports, one per line")
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.Name, err)
		}
	}
	return drills, nil
}

// Documents decodes results of every kind, and leaves out duplicates.
func Documents(files []File) (all []document.Document, err error) {
	seen := map[string]bool{}
	for _, f := range files {
		err := document.Read(f.Text, func(d document.Document) error {
			if f.Name != "-" {
				d.File = f.Name
			}
			if !seen[d.ID()] {
				seen[d.ID()] = true
				all = append(all, d)
			}
			return nil
		})
		if err != nil {
			return nil, hint.Add(fmt.Errorf("%s: %w", f.Name, err), "pass sweep.json, report.json, or the output of run --json or rehearse --json")
		}
	}
	if len(all) == 0 {
		return nil, ErrNone
	}
	return all, nil
}

// Source decodes the files of one location as one point of a trend.
func Source(location string, files []File) (trend.Source, error) {
	if _, err := Documents(files); err != nil && !errors.Is(err, ErrNone) { // unlike trend.Read, Documents names the invalid file
		return trend.Source{}, err
	}
	var text []byte
	for _, f := range files {
		text = append(text, f.Text...)
	}
	return trend.Read(location, text)
}
