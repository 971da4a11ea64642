package reports

import "strings"

// olderLastOutput returns Procedure.LastOutput for the reports and the evidence of older versions, which have it only as a part
// of a sentence.
func olderLastOutput(p Procedure) string {
	_, output, _ := strings.Cut(p.Detail, "its last output was: ")
	output, _, _ = strings.Cut(output, "\netcd on ") // firedrill's own description of the members follows
	return output
}
