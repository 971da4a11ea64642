package workstation

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// The parts of Ansible's message about an error outside of a task. From version 2.19 it begins with "[ERROR]:", and names the
// place as "Origin".
var (
	ansibleError   = lazyregexp.New(`(?m)^(?:ERROR!|\[ERROR\]:) .*(?:\n.+)*`)
	ansiblePlace   = lazyregexp.New(`The error appears to be in '([^']+)': line (\d+)|Origin: ([^:\n]+):(\d+)`)
	ansibleMissing = lazyregexp.New(`Could not find or access '([^']+)'`)
)

// loadError returns the error with which Ansible rejected a playbook, and its file and line. ok is false if the output has
// none.
func loadError(rb *runbook.Runbook, output string) (message, place string, ok bool) {
	at := ansibleError.FindStringIndex(output)
	if at == nil {
		return "", "", false
	}
	message, _, _ = strings.Cut(output[at[0]:at[1]], "\n")
	if strings.HasSuffix(message, ":") { // the errors of the JSON parser and of the YAML parser follow
		message = "ERROR! " + cmp.Or(yamlError.FindString(output[at[0]:]), message)
	}
	if m := ansiblePlace.FindStringSubmatch(output[at[0]:]); m != nil {
		place = placeOf(m[1] + m[3] + ":" + m[2] + m[4])
	}
	if m := ansibleMissing.FindStringSubmatch(output[at[0]:at[1]]); m != nil {
		message = fmt.Sprintf("%s: could not find %s", message, placeOf(m[1]))
		place = cmp.Or(place, lineWith(rb, path.Base(m[1])))
	}
	return strings.Join(strings.Fields(message), " "), place, true
}

var yamlError = lazyregexp.New(`Syntax Error while loading YAML\.\n.*`)

// lineWith returns the first line of the runbook that has a text outside of a comment, "" if there is none.
func lineWith(rb *runbook.Runbook, text string) string {
	for i, line := range strings.Split(rb.Source, "\n") {
		if code, _, _ := strings.Cut(line, "#"); strings.Contains(code, text) {
			return location.Format(rb.Name, i+1)
		}
	}
	return ""
}
