package schedule

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/chaos/faultkind"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// maxPause limits an event's "for" and "after" durations, because the clients' writes accumulate during them.
const maxPause = 10 * time.Minute

const syntax = "the event syntax is [meanwhile] KIND HOST [for TIME] [after TIME], as in: power-off m2 for 2s"

// parseEvent is the inverse of harness.ScheduleEvent.String.
func parseEvent(text string) (e harness.ScheduleEvent, err error) {
	rest := strings.Fields(text)
	next := func() (word string) {
		if len(rest) > 0 {
			word = rest[0]
			rest = rest[1:]
		}
		return word
	}
	e.Kind = next()
	if e.Kind == "meanwhile" {
		e.Meanwhile = true
		e.Kind = next()
	}
	times := map[string]*time.Duration{"for": &e.For, "after": &e.After}
	if len(rest) > 0 && times[rest[0]] == nil {
		e.Host = next()
	}
	for len(rest) > 0 {
		key := next()
		value := next()
		if times[key] == nil {
			return e, hint.Add(fmt.Errorf("unexpected word %q", key), syntax)
		}
		if *times[key], err = time.ParseDuration(value); err != nil || (key == "for" && e.For == 0) {
			return e, fmt.Errorf("%q requires a duration such as 500ms or 2s, got %q", key, value)
		}
		delete(times, key)
	}
	return e, nil
}

// checkForm returns an error for an event that is wrong in any cluster.
func checkForm(e harness.ScheduleEvent) error {
	if err := checkKind(e.Kind); err != nil {
		return err
	}
	switch k, isFault := faultNamed(e.Kind); {
	case e.Host == "" && takesHost(e.Kind):
		return hint.Add(errors.New("the event requires a host"), syntax)
	case e.Host != "" && !takesHost(e.Kind):
		return errors.New("the event affects all hosts, so it does not accept a host name")
	case min(e.For, e.After) < 0 || max(e.For, e.After) > maxPause:
		return fmt.Errorf("durations must be from 0 to %v", maxPause)
	case e.For > 0 && (!isFault || !timed(k)):
		return fmt.Errorf(`%s cannot be undone automatically, so it does not accept "for"`, e.Kind)
	case e.Meanwhile && (!isFault || k.Repair == faultkind.Replace):
		return errors.New(`"meanwhile" requires a fault that preserves the data`)
	case e.Meanwhile && Lasts(e, k):
		return hint.Add(errors.New(`a fault with "meanwhile" requires a duration, so that the operation can finish`), "add a duration, such as: for 1s")
	}
	return nil
}

// checkKind returns an error for a name that is not among Kinds.
func checkKind(kind string) error {
	k, isFault := faultNamed(kind)
	if _, isOperation := operationNamed(kind); isOperation || kind == Repair || (isFault && survivable(k)) {
		return nil
	}
	if isFault {
		return hint.Add(fmt.Errorf("etcd is not guaranteed to survive %s without a recovery", kind),
			"to test a recovery, use firedrill run or firedrill gameday")
	}
	advice := "the events are " + strings.Join(Kinds(), ", ")
	if near := words.Nearest(kind, Kinds()); len(near) > 0 {
		advice = "did you mean " + strings.Join(near, " or ") + "?"
	}
	return hint.Add(fmt.Errorf("unknown event %q", kind), "%s", advice)
}
