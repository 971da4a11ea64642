package userjob

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// logFile matches the path of a log in a script.
var logFile = lazyregexp.New(`[\s="'>-](/[\w./-]+\.log)\b`)

// printedBy returns a run's output. If it printed nothing, that is the end of the logs that its commands name.
func (h jobHost) printedBy(ctx context.Context, r result, started time.Time) (output string, err error) {
	logs := slices.Clone(h.job.Logs)
	for _, script := range h.job.Scripts {
		for _, m := range logFile.FindAllStringSubmatch(string(script.Content), -1) {
			logs = append(logs, m[1])
		}
	}

	output = r.output
	if strings.TrimSpace(output) == "" && len(logs) > 0 {
		// The script may append a computed suffix to a path, hence the glob. Only logs written by this run are read, never a
		// dump of etcd's keys.
		const printLogs = `since=$1; shift
for log; do find "$log"* -maxdepth 0 -type f -newermt "@$since" \( -name '*.log' -o -path '/var/log/*' \) -exec tail {} + 2>/dev/null; done`
		slices.Sort(logs)
		since := strconv.FormatInt(started.Unix()-1, 10) // the time of a file is coarse
		output, _, err = h.sh(ctx, printLogs, append([]string{since}, slices.Compact(logs)...)...)
	}
	return output, err
}
