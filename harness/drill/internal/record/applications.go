package record

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// AddApplication begins the record of a declared application.
func (r *Recorder) AddApplication(app harness.ApplicationRecord) {
	r.update(func(ev *harness.Evidence) {
		ev.Applications = append(slices.Clone(ev.Applications), app)
		slices.SortFunc(ev.Applications, func(a, b harness.ApplicationRecord) int { return strings.Compare(a.Name, b.Name) })
	})
}

// AddApplicationState records a new result of an application's check.
func (r *Recorder) AddApplicationState(name string, state harness.ApplicationState) {
	r.updateApplication(name, func(app *harness.ApplicationRecord) { app.States = append(app.States, state) })
}

// AddApplicationWait records a wait for an application.
func (r *Recorder) AddApplicationWait(name string, wait harness.ApplicationWait) {
	r.updateApplication(name, func(app *harness.ApplicationRecord) { app.Waits = append(app.Waits, wait) })
}

func (r *Recorder) updateApplication(name string, change func(*harness.ApplicationRecord)) {
	r.update(func(ev *harness.Evidence) {
		ev.Applications = edited(ev.Applications, func(app *harness.ApplicationRecord) {
			if app.Name == name {
				change(app)
			}
		})
	})
}
