package fault

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// DeletePrefix changes some keys under harness.AppPrefix, deletes all through etcd's API, and lets a backup be taken without them. It
// leaves harness.IncidentFile on every host. The cluster stays healthy, and its history is not compacted.
type DeletePrefix struct{ Through harness.Selector }

func (DeletePrefix) String() string {
	return "delete the keys under " + harness.AppPrefix + ", then wait for a backup"
}

// Prepare writes the keys, in one transaction.
func (f DeletePrefix) Prepare(ctx context.Context, s harness.Strike) error {
	_, err := onEachHost(ctx, s, f, f.Through, func(ctx context.Context, h harness.Host) error {
		_, err := putAll(ctx, s, h, harness.AppKeys())
		return err
	})
	return err
}

// putAll writes keys in one transaction, and returns its revision.
func putAll(ctx context.Context, s harness.Strike, h harness.Host, keys map[string]string) (revision int64, err error) {
	var puts strings.Builder
	for key, value := range keys {
		fmt.Fprintf(&puts, "put %s %q\n", key, value)
	}
	out, err := mustEtcdctl(ctx, s, h, "txn --write-out=json <<'EOF'\n\n"+puts.String()+"\n\nEOF")
	if err != nil {
		return 0, err
	}
	var answer struct{ Header struct{ Revision int64 } }
	if err := json.Unmarshal([]byte(out), &answer); err != nil {
		return 0, fmt.Errorf("read the output of etcdctl txn: %w", err)
	}
	return answer.Header.Revision, nil
}

// Inject changes some keys, deletes all, and waits for the backup.
func (f DeletePrefix) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	// Delete at the start of a second, so that timestamps in whole seconds show whether a backup precedes the deletion.
	at := time.Now().UTC().Truncate(time.Second).Add(time.Second)
	if err := wait.For(ctx, time.Until(at)); err != nil {
		return nil, err
	}
	names, err := onEachHost(ctx, s, f, f.Through, func(ctx context.Context, h harness.Host) error { return deletePrefix(ctx, s, h) })
	if err != nil {
		return names, err
	}
	if err := s.AwaitBackup(ctx); err != nil {
		return names, fmt.Errorf("%s: %w", f, err)
	}
	incident := fmt.Sprintf("Somebody deleted keys by mistake.\nprefix: %s\ntime: %s\n", harness.AppPrefix, at.Format(time.RFC3339))
	_, err = onEachHost(ctx, s, f, harness.Everyone, func(ctx context.Context, h harness.Host) error {
		return h.Upload(ctx, harness.IncidentFile, 0o644, strings.NewReader(incident))
	})
	return names, err
}

func deletePrefix(ctx context.Context, s harness.Strike, h harness.Host) error {
	changes := harness.AppChanges()
	changedAt, err := putAll(ctx, s, h, changes)
	if err != nil {
		return err
	}
	out, err := mustEtcdctl(ctx, s, h, "del --write-out=json --prefix "+harness.AppPrefix)
	if err != nil {
		return err
	}
	var answer struct {
		Header  struct{ Revision int64 }
		Deleted int
	}
	if err := json.Unmarshal([]byte(out), &answer); err != nil {
		return fmt.Errorf("read the output of etcdctl del: %w", err)
	}
	s.SetDeletion(harness.Deletion{Revision: answer.Header.Revision, Keys: answer.Deleted, Changed: len(changes), ChangedAt: changedAt})
	return nil
}

// mustEtcdctl is etcdctl for a command that must succeed. It returns the output.
func mustEtcdctl(ctx context.Context, s harness.Strike, h harness.Host, args string) (string, error) {
	out, err := etcdctl(ctx, s, h, args)
	if err == nil && out.ExitCode != 0 {
		err = fmt.Errorf("etcdctl %s: %s", words.FirstLine(args), words.LastLine(out.Stderr))
	}
	return out.Stdout, err
}
