package starter

import (
	"fmt"
	"path"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// releasedTimer is the checksum of the timer that all members shared up to version 4. It has no stamp.
const releasedTimer = "320122cffec0"

// timerOf returns the timer of one of several members. Their backups are spread evenly over the template's six hours.
func (s sources) timerOf(index, members int) string {
	const minutesPerRound = 6 * 60
	name := "backup/" + path.Base(layout.StarterJobTimer)
	minute := index * minutesPerRound / members
	return withStamp(name, strings.Replace(s[name], "00/6:00", fmt.Sprintf("%02d/6:%02d", minute/60, minute%60), 1))
}

// hasOwnSchedule reports whether the user has written or edited a timer.
func (f userFile) hasOwnSchedule() bool {
	return f.exists && !isUnedited(f.text) && checksumOf(f.text) != releasedTimer
}

// planTimer gives a member its turn, unless the user has chosen its schedule. shared is the timer in all/.
func (u *update) planTimer(index int, shared userFile) (changes bool, _ error) {
	s := u.shared
	timer, err := readUserFile(filepath.Join(s.cluster.Name, s.members[index].Hostname, layout.StarterJobTimer))
	if err != nil || timer.hasOwnSchedule() || shared.hasOwnSchedule() {
		return false, err
	}
	u.write(timer, u.sources.timerOf(index, len(s.members)))
	return u.changes(timer), nil
}
