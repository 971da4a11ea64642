package fault

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// LeaveBehind makes one member miss the last writes before a disaster. The member's etcd is paused, as if its disk or
// hypervisor had stalled, while the other members keep accepting writes. The fault Then is injected into the other members, and
// the paused member is resumed. It is now behind, and no member is left to update it.
//
// The paused member must be the leader. A paused process misses only data that is never sent to it, because everything else
// waits in its socket buffers. An established leader sends up to 512 messages (Raft's in-flight window) to an unresponsive
// follower, whereas a newly elected leader sends one message and waits for the response.
//
// The host is not powered off, because an etcd that starts without a quorum does not open its client port. Nobody could
// read its data then.
type LeaveBehind struct {
	Host      string
	Revisions int64         // how many revisions the member must miss
	Then      harness.Fault // the fault that is injected into the other members
}

func (f LeaveBehind) String() string {
	return fmt.Sprintf("make etcd on %s fall %d revisions behind, then %s", f.Host, f.Revisions, f.Then)
}

// Inject makes the host's member the leader and pauses it. It waits until the other members have a new leader and enough new
// revisions, injects f.Then, and resumes the paused member.
func (f LeaveBehind) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	struck, err := f.inject(ctx, s)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f, err)
	}
	return append([]string{f.Host}, struck...), nil
}

func (f LeaveBehind) inject(ctx context.Context, s harness.Strike) ([]string, error) {
	one, err := s.Select(ctx, harness.Hosts(f.Host))
	if err != nil {
		return nil, err
	}
	others, err := s.Select(ctx, harness.AllBut(f.Host))
	if err != nil {
		return nil, err
	}
	if len(others) == 0 {
		return nil, errors.New("no other host is left to accept writes")
	}
	if err := makeLeader(ctx, s, one[0]); err != nil {
		return nil, err
	}
	if err := one[0].Signal(ctx, syscall.SIGSTOP); err != nil {
		return nil, err
	}
	if err := f.awaitNewRevisions(ctx, s, others[0]); err != nil {
		return nil, err
	}
	struck, err := f.Then.Inject(ctx, s)
	if err != nil {
		return nil, err
	}
	return struck, one[0].Signal(ctx, syscall.SIGCONT)
}

// MoveLeader makes a host's member the leader, so that a scenario controls whether the next fault affects the leader.
type MoveLeader struct{ To string }

func (f MoveLeader) String() string { return "make " + f.To + " the leader" }

// Inject waits until the member leads.
func (f MoveLeader) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return onEachHost(ctx, s, f, harness.Hosts(f.To), func(ctx context.Context, h harness.Host) error { return makeLeader(ctx, s, h) })
}

// makeLeader makes the host's member the leader.
func makeLeader(ctx context.Context, s harness.Strike, h harness.Host) error {
	return wait.UntilOr(ctx, wait.Often, "etcd on "+h.Name()+" is the leader", func(ctx context.Context) (bool, string, error) {
		last, seen, err := statusOf(ctx, s, h)
		if err != nil || seen != "" {
			return false, seen, err
		}
		if last.Leader == last.Header.Member {
			return true, "", nil
		}
		leader, err := s.Select(ctx, harness.Leader)
		if err != nil {
			return false, err.Error(), nil // an election may be in progress
		}
		out, err := etcdctl(ctx, s, leader[0], fmt.Sprintf("move-leader %x", last.Header.Member))
		return false, fmt.Sprintf("%x is the leader, and was asked to move leadership: %s%s", last.Leader, out.Stdout, out.Stderr), err
	})
}

// awaitNewRevisions waits until the member on h has f.Revisions revisions that the paused member cannot have. Counting starts at the first
// successful linearizable read, which a new leader serves only after it has committed the old leader's entries
// (pendingReadIndexMessages in raft). The member's status is unsuitable, because it shows the new leader earlier.
func (f LeaveBehind) awaitNewRevisions(ctx context.Context, s harness.Strike, h harness.Host) error {
	var from int64
	return wait.UntilOr(ctx, wait.Often, fmt.Sprintf("%s serves again and has %d new revisions", h.Name(), f.Revisions), func(ctx context.Context) (bool, string, error) {
		out, err := etcdctl(ctx, s, h, "get --write-out=json "+ownKey)
		if err != nil || out.ExitCode != 0 {
			return false, out.Stderr, err
		}
		var read struct{ Header struct{ Revision int64 } }
		if err := json.Unmarshal([]byte(out.Stdout), &read); err != nil {
			return false, "", fmt.Errorf("read from etcd on %s: %w in %q", h.Name(), err, out.Stdout)
		}
		from = cmp.Or(from, read.Header.Revision)
		return read.Header.Revision >= from+f.Revisions, fmt.Sprintf("revision %d; it has served since revision %d", read.Header.Revision, from), nil
	})
}

// status holds the relevant fields of `etcdctl endpoint status`.
type status struct {
	Header struct {
		Member uint64 `json:"member_id"`
	} `json:"header"`
	Leader uint64 `json:"leader"` // 0 if the member has no leader
}

// statusOf returns the status of the member on a host. If the member does not respond, seen holds etcdctl's error output. A
// non-nil err is an internal error.
func statusOf(ctx context.Context, s harness.Strike, h harness.Host) (told status, seen string, err error) {
	out, err := etcdctl(ctx, s, h, "endpoint status --write-out=json")
	if err != nil {
		return status{}, "", err
	}
	if out.ExitCode != 0 {
		return status{}, out.Stderr, nil
	}
	var list []struct{ Status status }
	err = json.Unmarshal([]byte(out.Stdout), &list)
	if err == nil && len(list) != 1 {
		err = fmt.Errorf("%d members responded", len(list))
	}
	if err != nil {
		return status{}, "", fmt.Errorf("get the status of etcd on %s: %w in %q", h.Name(), err, out.Stdout)
	}
	return list[0].Status, "", nil
}

// etcdctl runs etcdctl on a host, against that host's etcd.
func etcdctl(ctx context.Context, s harness.Strike, h harness.Host, args string) (harness.Output, error) {
	text, err := s.Render("{{etcdctl name}} "+args, h.Name())
	if err != nil {
		return harness.Output{}, err
	}
	return h.Run(ctx, text)
}
