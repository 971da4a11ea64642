package record

import "github.com/etcd-firedrill/firedrill/harness"

// maxEffects is how many effects the evidence has. It keeps the latest, because they explain the state at the end.
const maxEffects = 1000

// AddEffect records a change that was seen after a step.
func (r *Recorder) AddEffect(e harness.StepEffect) {
	r.maskEffect(&e)
	r.update(func(ev *harness.Evidence) {
		ev.Effects = ev.Effects[max(0, len(ev.Effects)-maxEffects+1):]
		ev.Effects = append(ev.Effects, e)
	})
}

func (r *Recorder) maskEffect(e *harness.StepEffect) {
	mask := func(line *string) { *line = r.Passwords.Command(*line) }
	e.Added = edited(e.Added, mask)
	e.Removed = edited(e.Removed, mask)
}
