package reports

import (
	"encoding/json"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

const outageCheck = "outage-within-limit"

// rtoOf returns the limit of check.OutageWithinLimit in milliseconds, or 0 if the drill does not have that check.
func rtoOf(ev *harness.Evidence) int64 {
	for _, stored := range ev.Checks {
		var params struct{ Limit time.Duration }
		if stored.Name == outageCheck && json.Unmarshal(stored.Params, &params) == nil {
			return wholeMS(params.Limit)
		}
	}
	return 0
}
