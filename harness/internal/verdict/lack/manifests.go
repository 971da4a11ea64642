package lack

import (
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// OfManifests returns, as missing dependencies, the parts of static Pod manifests that the simulated kubelet ignored during the
// recovery. A part that existed before the recovery counts only if it runs before etcd. An entry is fatal if the part might
// have done some of the recovery's work.
func OfManifests(ev *harness.Evidence) (lacks []harness.Lack) {
	began, ok := ev.At(harness.ProcedureBegan)
	if !ok {
		return nil
	}
	for _, part := range ev.Unimitated {
		isNew := true
		hasNewAction := part.Action != ""
		for _, old := range ev.Unimitated {
			if old.At < began && old.Name == part.Name {
				isNew = isNew && old.Content != part.Content
				hasNewAction = hasNewAction && old.Action != part.Action
			}
		}

		l := harness.Lack{Kind: harness.LacksManifestPart, Name: part.Name, Host: part.Host, At: part.At}
		switch {
		case isNew:
			l.Fatal = hasNewAction
			l.Step, l.Place = writerOf(ev, part)
		case part.AtStart && startedSince(ev, part.Host, began):
			l.Fatal = true
		default:
			continue
		}
		lacks = addLack(harness.Sighting{Missing: l}, lacks)
	}
	return lacks
}

func startedSince(ev *harness.Evidence, host string, since time.Duration) bool {
	return slices.ContainsFunc(ev.Starts, func(s harness.HostStart) bool { return s.Host == host && s.At >= since })
}

// writerOf returns the last step that had written a part's manifest when the part was seen; 0 if none is known.
func writerOf(ev *harness.Evidence, part harness.ManifestPart) (number int, place string) {
	for _, e := range ev.Effects {
		isWrite := e.Change == harness.ChangeCreated || e.Change == harness.ChangeModified
		if e.Host != part.Host || e.Name != part.File || !isWrite {
			continue
		}
		at := slices.IndexFunc(ev.Steps, func(s harness.StepRecord) bool { return s.Number == e.Step && s.Host == e.Host })
		if at >= 0 && ev.Steps[at].At <= part.At {
			number = e.Step
			place = ev.Steps[at].Place
		}
	}
	return number, place
}
