package workstation

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// outerFrame is the suffix with which files/trace.bash marks distant callers. Timing needs them, but messages omit them.
const outerFrame = "+"

// copiedTo matches the directories in front of a runbook's files.
var copiedTo = lazyregexp.New(`^(` + runbookDir + `/|` + ownDir + `/blocks/[\d.]+/)?(\./)*`)

// framesOf returns the runbook's lines in a call stack, from the innermost to the outermost.
func framesOf(stack string) (frames []string) {
	for frame := range strings.SplitSeq(stack, newline) {
		if !strings.HasPrefix(frame, ownDir+"/page:") {
			frames = append(frames, copiedTo.ReplaceAllString(strings.TrimSuffix(frame, outerFrame), ""))
		}
	}
	return frames
}

// placeOf returns a line of the runbook with its nearest callers and its caller in the script's main part, as in
// "restore.sh:9, called from restore.sh:35".
func placeOf(stack string) string {
	isOuter := func(frame string) bool { return strings.HasSuffix(frame, outerFrame) }
	nearest := slices.DeleteFunc(strings.Split(stack, newline), isOuter)
	var place location.Stack
	for _, frame := range framesOf(strings.Join(nearest, newline)) {
		place = append(place, location.Parse(frame)...)
	}
	return place.String()
}
