package drill_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
)

// asksForNewest is the end of a runbook that asks for the newest backup and tells how
// it went: it does not fail.
const asksForNewest = `
newest=$(ls "$FIREDRILL_BACKUPS" | tail -n 1)
%s
if firedrill host backup "$newest" >got; then echo "given: $(wc -c <got)"; else echo "refused"; fi
`

// Where backups are files whoever recovers has copies of them, and what becomes of a copy
// becomes of the backup: the drill gives no other one, and says what was done.
func TestDamageToABackupsCopyCountsAsDamageToTheBackup(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, does string
		said       string // by the runbook
		want       harness.Verdict
		detail     string
	}{
		{"left alone", `cp "$FIREDRILL_BACKUPS/$newest" mine`, "given", harness.Held, "backups are unchanged"},
		{"removed", `rm -rf "$FIREDRILL_BACKUPS"/*`, "refused", harness.Violated, " is gone, at "},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			s := byHand(t, fmt.Sprintf(asksForNewest, c.does))
			s.Backups.Every = 200 * time.Millisecond
			report, err := r.run(t.Context(), t, s, drill.Options{})
			if err != nil {
				t.Fatal(err)
			}
			f := findingOf(t, report, check.BackupsKept{}.Name())
			if f.Verdict != c.want || f.Kind != harness.Promise || !strings.Contains(f.Detail, c.detail) || report.Verdict != c.want {
				t.Errorf("got %s: %+v, want a promise that is %s with %q", report.Verdict, f, c.want, c.detail)
			}
			transcript := read(t, r.latest(t), "transcript.txt")
			says(t, transcript, "restore.sh: "+c.said)
			if strings.Contains(transcript, "refused") {
				says(t, transcript, "the backup was intact when the recovery began")
			}
		})
	}
}

// The wall shows what `firedrill backups` lists, and goes by what lies there: until the team
// has its desk that is the drill's own directory.
func TestWallShowsTheCurrentStateOfBackups(t *testing.T) {
	t.Parallel()
	s := stoppedByHand()
	s.Backups.Every = time.Second
	held := &drill.GameDay{QuietLeast: 4 * time.Second, QuietMost: 4 * time.Second} // the wall has looked by then
	plays(t, s, drill.Options{Patience: time.Second, GameDay: held}, func(ctx context.Context, m mate) {
		listed := m.does(ctx, bastion.Backups)
		says(t, listed, "backup-001.db")
		if strings.Contains(listed, "CHANGED") || strings.Contains(listed, "cannot") {
			t.Errorf("got this list before the strike, want only intact backups:\n%s", listed)
		}
		m.awaitAlarm(ctx)
		first := func(b gameday.Backup) bool { return b.Name == "backup-001.db" && b.Changed == "" && !b.Unseen }
		if w := m.Wall(); len(w.Backups) < 3 || !first(w.Backups[len(w.Backups)-1]) {
			t.Errorf("got the backups %+v on the wall, want at least 3, ending with the first backup", w.Backups)
		}
		at := knows(t, m.does(ctx, bastion.Env))["FIREDRILL_BACKUPS"]
		was := m.Wall().Backups
		if err := errors.Join(os.Remove(filepath.Join(at, was[0].Name)), os.Truncate(filepath.Join(at, was[1].Name), 10)); err != nil {
			t.Error(err)
		}
		m.await(ctx, "the newest backup is gone, and the next one another", func(w gameday.Wall) bool {
			return len(w.Backups) == len(was)-1 && w.Backups[0].Name == was[1].Name && strings.HasPrefix(w.Backups[0].Changed, "it has 10 bytes instead of ") && first(w.Backups[len(w.Backups)-1])
		})
		listed = m.does(ctx, bastion.Backups)
		says(t, listed, was[1].Name, "CHANGED since it was stored: it has 10 bytes")
		if strings.Contains(listed, was[0].Name) || strings.Count(listed, "\n") != len(was) {
			t.Errorf("got the list\n%s\nwant %d lines without %s", listed, len(was), was[0].Name)
		}
		m.does(ctx, bastion.CallOff, "enough was seen")
	})
}
