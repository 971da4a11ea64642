package reports

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// Encode writes the report as indented JSON, the form of report.json.
func (r Report) Encode(w io.Writer) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	if err := e.Encode(r); err != nil {
		return fmt.Errorf("write the report of %s: %w", r.Drill, err)
	}
	return nil
}

// Decode reads what Encode wrote. A report of another schema version, an
// unknown verdict and anything that is not a report, a rehearsal's among them, are
// errors.
func Decode(from io.Reader) (Report, error) { return decode(json.NewDecoder(from)) }

func decode(d *json.Decoder) (Report, error) {
	var r Report
	if err := d.Decode(&r); err != nil {
		return Report{}, fmt.Errorf("read a report: %w", err)
	}
	if r.Schema != SchemaVersion {
		return Report{}, fmt.Errorf("read a report: the schema version is %d, but this firedrill reads version %d", r.Schema, SchemaVersion)
	}
	if r.Scenario == "" {
		return Report{}, errors.New("read a report: not a drill report, because it names no scenario")
	}
	return r, nil
}

// DecodeAll reads a sequence of reports, either one per line or indented, and calls take with each report and its first line
// number. It stops at the first error, and adds the line number to it.
func DecodeAll(from io.Reader, take func(line int, r Report) error) error {
	text, err := io.ReadAll(from)
	if err != nil {
		return fmt.Errorf("read reports: %w", err)
	}
	return Documents(text, func(line int, d *json.Decoder) error {
		r, err := decode(d)
		if err == nil {
			err = take(line, r)
		}
		return err
	})
}

// Documents calls take for each JSON value in text, with its first line number and a decoder positioned at the value. It stops
// at the first error, and adds the line number to it.
func Documents(text []byte, take func(line int, d *json.Decoder) error) error {
	d := json.NewDecoder(bytes.NewReader(text))
	line, counted := 1, 0
	for {
		rest := text[d.InputOffset():]
		begins := len(text) - len(bytes.TrimLeft(rest, " \t\r\n"))
		if begins == len(text) {
			return nil
		}
		line += bytes.Count(text[counted:begins], []byte("\n"))
		counted = begins
		if err := take(line, d); err != nil {
			return fmt.Errorf("line %d: %w", line, err)
		}
	}
}
