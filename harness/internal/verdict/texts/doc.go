// Package texts edits every string in evidence or in a report, so that a new field is masked without any further code.
//
// It is separate because both a drill and the command store such values.
package texts
