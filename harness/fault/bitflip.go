package fault

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"strings"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// FlipBitInSnapshot flips a bit in the member's newest raft snapshot, and kills etcd. etcd 3.7 no longer reads these files
// when it starts (recoverSnapshot in server/etcdserver/bootstrap.go).
type FlipBitInSnapshot struct{ Who harness.Selector }

func (f FlipBitInSnapshot) String() string {
	return "flip a bit in the newest snapshot on " + f.Who.Words()
}

// Inject flips a bit in the data that follows the file's checksum.
func (f FlipBitInSnapshot) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return onEachHost(ctx, s, f, f.Who, func(ctx context.Context, h harness.Host) error {
		file, err := newest(ctx, h, words.Quote(pathsOn(ctx, h).dir)+"/member/snap/*.snap")
		if errors.Is(err, fs.ErrNotExist) {
			return hint.Add(err, "etcd writes its first snapshot only after --snapshot-count entries")
		}
		if err != nil {
			return err
		}
		return runPausedAndKill(ctx, h, damage("flip", file, 20))
	})
}

// FlipBitInDatabase flips a bit in a stored value. The database has no checksums, so etcd keeps running, and only its hash
// differs from that of the other members. The fault corrupts a key that it writes itself, so that no test client reads a wrong
// value before an operator could have noticed the corruption.
type FlipBitInDatabase struct{ Who harness.Selector }

func (f FlipBitInDatabase) String() string { return "flip a bit in the database on " + f.Who.Words() }

// ownKey is the key that faults write.
const ownKey = "/firedrill-fault"

// Inject flips the bit, and waits until the member returns the damaged value.
func (f FlipBitInDatabase) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return onEachHost(ctx, s, f, f.Who, func(ctx context.Context, h harness.Host) error {
		value := rand.Text()
		key := harness.WitnessPrefix + strings.ToLower(value)
		tool, err := s.Render("{{etcdctl name}} ", h.Name())
		if err != nil {
			return err
		}
		if err := supervisor.Run(ctx, h, tool+"put "+key+" "+value); err != nil {
			return err
		}
		s.AddWitness()
		// Retry the flip, because etcd writes its database only every 100 ms, and may have a copy of the page in memory.
		return wait.UntilOr(ctx, 4*wait.Often, "etcd returns the damaged value", func(ctx context.Context) (bool, string, error) {
			if err := flipValue(ctx, h, value); err != nil {
				return false, "", err
			}
			// An idle etcd answers from its read buffer until the next write.
			write := tool + "put " + ownKey + " x >/dev/null && " + tool + "del " + ownKey + " >/dev/null && "
			out, err := h.Run(ctx, write+tool+"get --consistency=s --print-value-only "+key)
			return out.Stdout == string(value[0]^1)+value[1:]+"\n", out.Stdout + out.Stderr, err
		})
	})
}

// flipValue flips a bit in each copy of a value in the database. etcd is paused meanwhile, because it reuses pages.
func flipValue(ctx context.Context, h harness.Host, value string) error {
	database := pathsOn(ctx, h).database()
	if err := h.Signal(ctx, syscall.SIGSTOP); err != nil {
		return err
	}
	var flips strings.Builder
	flips.WriteString("set -e\n")
	err := read(ctx, h, database, func(r *bufio.Reader) {
		for _, at := range offsetsOf([]byte(value), r) {
			flips.WriteString(damage("flip", database, at))
		}
	})
	if err == nil {
		err = supervisor.Run(ctx, h, flips.String())
	}
	return errors.Join(err, h.Signal(context.WithoutCancel(ctx), syscall.SIGCONT))
}

func offsetsOf(value []byte, r *bufio.Reader) (offsets []int64) {
	for at := int64(0); ; {
		window, _ := r.Peek(r.Size())
		if len(window) < len(value) {
			return offsets
		}
		step := len(window) - len(value) + 1
		if i := bytes.Index(window, value); i >= 0 {
			offsets = append(offsets, at+int64(i))
			step = i + 1
		}
		_, _ = r.Discard(step) // cannot fail, because these bytes are buffered
		at += int64(step)
	}
}
