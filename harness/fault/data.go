package fault

import (
	"context"
	"errors"
	"fmt"
	"path"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// WipeData empties the data directory and kills etcd. Its supervisor restarts it without data, under its old name.
type WipeData struct{ Who harness.Selector }

func (f WipeData) String() string { return fmt.Sprintf("wipe the data directory on %s", f.Who.Words()) }

// Inject wipes first and kills second, because an etcd that was restarted in between would fill the directory again.
func (f WipeData) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return onEachHost(ctx, s, f, f.Who, func(ctx context.Context, h harness.Host) error {
		at := pathsOn(ctx, h)
		if _, isReal := h.(realhost.Host); isReal { // etcd's user may not be allowed to create the directory
			return runPausedAndKill(ctx, h, "rm -f "+at.segments()+" && "+supervisor.RemoveScript(at.dir+"/member"))
		}
		return runPausedAndKill(ctx, h, "rm -rf "+at.dir)
	})
}

// RuinData makes the data directory unusable for etcd: the database and the write-ahead log contain a line of text.
type RuinData struct{ Who harness.Selector }

func (f RuinData) String() string {
	return fmt.Sprintf("corrupt the data directory on %s", f.Who.Words())
}

// Inject overwrites the files, kills etcd, and waits until etcd has failed to start from them.
func (f RuinData) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return onEachHost(ctx, s, f, f.Who, func(ctx context.Context, h harness.Host) error {
		at := pathsOn(ctx, h)
		ruin := "for f in " + words.Quote(at.database()) + " " + at.segments() + `; do echo ruined > "$f"; done`
		return damageAndAwaitCrash(ctx, h, func() error { return runPausedAndKill(ctx, h, ruin) })
	})
}

// damageAndAwaitCrash calls damage, which must kill etcd, and waits until the restarted etcd has exited too.
func damageAndAwaitCrash(ctx context.Context, h harness.Host, damage func() error) error {
	before, err := h.Etcd(ctx)
	if err != nil {
		return err
	}
	if err := damage(); err != nil {
		return err
	}
	if err := supervisor.Revive(ctx, h); err != nil {
		return err
	}
	_, err = h.AwaitEtcd(ctx, "etcd has failed to start with the corrupt data", func(now harness.EtcdState) bool {
		return now.Exits >= before.Exits+2
	})
	return err
}

// SpoilDisk replaces the parent of the data directory by a file, as if a volume was not mounted. No etcd can start
// there, and removing the data directory changes nothing. It is for hosts on which no etcd runs yet.
type SpoilDisk struct{ Who harness.Selector }

func (f SpoilDisk) String() string {
	return fmt.Sprintf("make the disk of %s unusable: replace the directory %s with a file", f.Who.Words(), path.Dir(harness.DataDir))
}

// Inject moves the directory aside and creates the file.
func (f SpoilDisk) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	dir := path.Dir(harness.DataDir)
	return onEachHost(ctx, s, f, f.Who, func(ctx context.Context, h harness.Host) error {
		return supervisor.Run(ctx, h, "mv "+dir+" "+dir+".spoiled && echo spoiled > "+dir)
	})
}

// runPausedAndKill pauses etcd, runs a script, and then kills etcd. Without the pause, etcd might crash during the script, because
// its database is memory-mapped, and the cause of its exit would be unclear.
func runPausedAndKill(ctx context.Context, h harness.Host, text string) error {
	if err := h.Signal(ctx, syscall.SIGSTOP); err != nil {
		return err
	}
	if err := supervisor.Run(ctx, h, text); err != nil {
		return errors.Join(err, h.Signal(ctx, syscall.SIGCONT))
	}
	return kill(ctx, h)
}
