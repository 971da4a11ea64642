package extract

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

var seeds = flag.Uint64("seeds", 2, "how many histories the property test tries")

// awkward are pieces that a shell, etcdctl's parser or a terminal might interpret.
var awkward = []string{
	"a", "b", "/", " ", "\x00", "\n", "\r\n", "\n\n", "\t", `"`, "'", `\`, `\x41`, "(", `") = "1`, "--lease=1", "-h", "$(id)", "%s",
	"\xff", "\xc3", "\u00e9", "\ufffd", "\u202e", "\x1b[2J", "\n\"Succeeded\" : true\n", "\n\"Count\" : 0\n",
}

var selected = []string{"/app/", "-\xff"}

// history makes random writes.
type history struct {
	*server
	*rand.Rand
	keys  []string
	lease clientv3.LeaseID

	compacts bool
}

func (h *history) text(maxPieces int) (text string) {
	for range h.IntN(maxPieces + 1) {
		text += awkward[h.IntN(len(awkward))]
	}
	return text
}

func (h *history) value() string {
	if h.IntN(8) > 0 {
		return h.text(4)
	}
	value := make([]byte, h.IntN(12_000)) // up to three pages
	for i := range value {
		value[i] = byte(h.Uint32())
	}
	return string(value)
}

func (h *history) write(steps int) {
	ctx := h.t.Context()
	for range steps {
		key := h.keys[h.IntN(len(h.keys))]
		var err error
		switch n := h.IntN(100); {
		case n < 60:
			h.put(key, h.value())
		case n < 68:
			h.put(key, h.value(), clientv3.WithLease(h.lease))
		case n < 76: // several changes in one revision
			_, err = h.Txn(ctx).Then(clientv3.OpPut(key+"1", h.value()), clientv3.OpDelete(key), clientv3.OpPut(key+"2", "")).Commit()
		case n < 94:
			_, err = h.Delete(ctx, key)
		case n < 96:
			h.deletePrefix(key)
		case h.compacts:
			h.compactAt(key, n%2 == 0)
		}
		must(h.t, err)
	}
}

// compactAt compacts at the tombstone of a key, which etcd keeps.
func (h *history) compactAt(key string, physical bool) {
	h.put(key, "")
	deleted, err := h.Delete(h.t.Context(), key)
	must(h.t, err)
	var options []clientv3.CompactOption
	if physical {
		options = append(options, clientv3.WithCompactPhysical())
	}
	_, err = h.Compact(h.t.Context(), deleted.Header.Revision, options...)
	must(h.t, err)
}

func (s *server) getSelected() map[string]record {
	records := s.get(selected[0])
	maps.Copy(records, s.get(selected[1]))
	return records
}

func TestExtractEqualsEtcdctlGetOnTheRestoredSnapshot(t *testing.T) {
	for seed := range *seeds {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) { checkHistory(t, seed) })
	}
}

func checkHistory(t *testing.T, seed uint64) {
	h := &history{server: startServer(t, "", "--unsafe-no-fsync"), Rand: rand.New(rand.NewPCG(seed, 0))}
	lease, err := h.Grant(t.Context(), 3600)
	must(t, err)
	h.lease = lease.ID
	h.compacts = true
	for range 150 {
		h.keys = append(h.keys, []string{selected[0], selected[0], selected[1], "/app", "/other/"}[h.IntN(5)]+h.text(3))
	}
	h.write(500)
	backup := h.save()
	saved := h.revision()
	h.compacts = seed%2 == 0
	h.write(150)
	against := h.save()
	old := startServer(t, backup).getSelected()
	now := h.getSelected()
	last := h.lastValues(saved, old, now)

	o := Options{Backup: backup, Prefixes: selected, ShowValues: true}
	if diff := cmp.Diff(wantedEntries(old, nil, Found), extracted(t, o).Entries); diff != "" {
		t.Errorf("the keys of the backup (-etcdctl +extract):\n%s", diff)
	}
	o.Against = against
	o.Limits = Limits{Operations: 4 + h.IntN(10), RequestBytes: DefaultRequestBytes}
	result := extracted(t, o)
	got := slices.DeleteFunc(slices.Clone(result.Entries), func(e Entry) bool { return e.Origin == CreatedSince && e.LeftOut != "" })
	if diff := cmp.Diff(wantedEntries(last, now, Deleted), got, cmpopts.IgnoreFields(Entry{}, "DeletedAt", "Origin")); diff != "" {
		t.Errorf("the differences (-etcdctl +extract):\n%s", diff)
	}

	// Clients create some keys again before the operator applies the files.
	old = last
	var missing []string
	for _, key := range slices.Sorted(maps.Keys(old)) {
		if _, exists := now[key]; !exists && old[key].Lease == 0 {
			missing = append(missing, key)
		}
	}
	if len(missing) < 3 {
		t.Skipf("this history has deleted only %d keys", len(missing))
	}
	h.put(missing[0], "again")
	h.put(missing[1+h.IntN(len(missing)-1)], "again")
	before := h.get("")
	h.wantApplied(result.Written, len(missing)-2, 2)
	h.wantApplied(result.Written, 0, len(missing))

	after := h.get("")
	for _, key := range missing {
		if _, exists := before[key]; exists {
			continue
		}
		if got, exists := after[key]; !exists || !bytes.Equal(got.Value, old[key].Value) {
			t.Errorf("%q: got %q (exists: %v), want %q", key, got.Value, exists, old[key].Value)
		}
		delete(after, key)
	}
	if diff := cmp.Diff(before, after); diff != "" {
		t.Errorf("the other keys have changed:\n%s", diff)
	}
	if text := result.Text(); strings.ContainsAny(text, "\x1b\r\x00\u202e") {
		t.Errorf("got control characters in %q, want them escaped", text)
	}
}

// lastValues returns the keys of the backup, with the last values of those that were deleted since, and the new keys that went
// with them. It asks etcd for each revision that is not compacted.
func (h *history) lastValues(saved int64, old, now map[string]record) map[string]record {
	last := maps.Clone(old)
	deletedAt := map[string]int64{}
	var before map[string]record
	for revision, end := saved, h.revision(); revision <= end; revision++ {
		answer, err := h.Get(h.t.Context(), "", clientv3.WithPrefix(), clientv3.WithRev(revision))
		if errors.Is(err, rpctypes.ErrCompacted) {
			continue
		}
		must(h.t, err)
		state := map[string]record{}
		for _, kv := range answer.Kvs {
			if key := string(kv.Key); strings.HasPrefix(key, selected[0]) || strings.HasPrefix(key, selected[1]) {
				state[key] = record{Key: kv.Key, Value: kv.Value, Lease: kv.Lease}
			}
		}
		for key, was := range before {
			if _, exists := state[key]; !exists {
				last[key], deletedAt[key] = was, revision
			}
		}
		before = state
	}

	together := map[int64]bool{}
	for key := range old {
		if now[key].Key == nil && last[key].Lease == 0 {
			together[deletedAt[key]] = true
		}
	}
	maps.DeleteFunc(last, func(key string, r record) bool {
		return old[key].Key == nil && (now[key].Key != nil || r.Lease != 0 || !together[deletedAt[key]])
	})
	return last
}

func wantedEntries(old, now map[string]record, missing Change) (entries []Entry) {
	all := maps.Clone(old)
	maps.Copy(all, now)
	for _, key := range slices.Sorted(maps.Keys(all)) {
		was, existed := old[key]
		is, exists := now[key]
		e := Entry{Name: shown(key), Change: Changed, Old: strconv.Quote(string(was.Value)), New: strconv.Quote(string(is.Value))}
		switch {
		case !exists:
			e.Change, e.New = missing, ""
			if was.Lease != 0 {
				e.LeftOut = Leased
			}
		case !existed:
			e.Change, e.Old = Added, ""
		case e.Old == e.New:
			continue
		}
		entries = append(entries, e)
	}
	return entries
}
