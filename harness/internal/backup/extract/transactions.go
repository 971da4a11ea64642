package extract

import (
	"cmp"
	"context"
	_ "embed" // for the script
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Limits are etcd's --max-txn-ops and --max-request-bytes.
type Limits struct{ Operations, RequestBytes int }

// etcd's default limits.
const (
	DefaultOperations   = 128
	DefaultRequestBytes = 3 << 19
)

const (
	// maxClientBytes is the largest request that etcdctl sends without its own flag --max-request-bytes.
	maxClientBytes = 2 << 20
	// requestOverhead and keyOverhead are upper bounds of what protobuf adds. The first includes the name of a user.
	requestOverhead = 1024
	keyOverhead     = 64
)

const applyFile = "apply.sh"

//go:embed apply.sh
var applyScript string

// transaction is an input of `etcdctl txn`. It creates its keys if none of them exists, and otherwise reads them. etcdctl cannot
// nest transactions, so apply.sh then sends it again without the keys that exist.
type transaction struct {
	compares, puts, gets []byte
	keys, bytes          int
}

func cost(key string, value []byte) int { return 3*len(key) + len(value) + keyOverhead }

func (t *transaction) add(key string, value []byte) {
	name := appendQuoted(nil, []byte(key))
	t.compares = fmt.Appendf(t.compares, "create(%s) = \"0\"\n", name)
	t.puts = append(appendQuoted(fmt.Appendf(t.puts, "put -- %s ", name), value), '\n')
	t.gets = fmt.Appendf(t.gets, "get --keys-only -- %s\n", name)
	t.keys++
	t.bytes += cost(key, value)
}

// take returns the transaction's text, and empties it. The text is valid until the next call of add.
func (t *transaction) take() []byte {
	text := fmt.Appendf(append(append(t.compares, '\n'), t.puts...), "\n%s\n", t.gets)
	*t = transaction{compares: text[:0], puts: t.puts[:0], gets: t.gets[:0]}
	return text
}

// appendQuoted appends a string literal of Go in ASCII, which etcdctl reads with %q (Argify and ParseCompare in
// etcdctl/ctlv3/command). strconv takes several times as long for binary values.
func appendQuoted(quoted, text []byte) []byte {
	const digits = "0123456789abcdef"
	quoted = append(quoted, '"')
	for _, c := range text {
		if c < ' ' || c > '~' || c == '"' || c == '\\' {
			quoted = append(quoted, '\\', 'x', digits[c>>4], digits[c&15])
		} else {
			quoted = append(quoted, c)
		}
	}
	return append(quoted, '"')
}

// largeKey is a key that fills a request by itself.
type largeKey struct {
	*dataset.Key
	bytes int
}

// writeTransactions writes the keys and apply.sh. Large keys come last and by size, so that one which etcd refuses stops no key
// that it would accept.
func (x *extraction) writeTransactions(ctx context.Context, out *directory, keys []*dataset.Key) error {
	room := min(x.Limits.RequestBytes, maxClientBytes) - requestOverhead
	var t transaction
	files := 0
	flush := func() error {
		if t.keys == 0 {
			return nil
		}
		files++
		name := fmt.Sprintf("%07d.txn", files)
		if t.bytes+requestOverhead > maxClientBytes {
			name = fmt.Sprintf("%07d.large.txn", files)
		}
		text := t.take()
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		return out.write(name, text, 0o600)
	}
	add := func(key string, value []byte) (err error) {
		if t.keys == x.Limits.Operations || t.bytes+cost(key, value) > room {
			err = flush()
		}
		t.add(key, value)
		return err
	}

	var large []largeKey
	for _, k := range keys {
		value, err := k.Value()
		if size := cost(k.Name, value); size > room {
			large = append(large, largeKey{k, size + requestOverhead})
		} else if err == nil {
			err = add(k.Name, value)
		}
		if err != nil {
			return err
		}
	}
	slices.SortStableFunc(large, func(a, b largeKey) int { return cmp.Compare(a.bytes, b.bytes) })
	for _, k := range large {
		if k.bytes > x.Limits.RequestBytes {
			x.warn("%s may need --max-request-bytes=%d in etcd, so it is created last, in a transaction of its own", shown(k.Name), k.bytes)
		}
		value, err := k.Value()
		if err == nil {
			err = add(k.Name, value)
		}
		if err != nil {
			return err
		}
	}
	if err := flush(); err != nil {
		return err
	}
	return out.write(applyFile, []byte(x.script(len(keys))), 0o700)
}

// script returns apply.sh for the cluster of the newer snapshot.
func (x *extraction) script(keys int) string {
	cluster := x.backup.facts
	if x.To != nil {
		cluster = x.against.facts
	}
	return strings.NewReplacer(
		"\ntotal=0", "\ntotal="+strconv.Itoa(keys),
		"\nrevision=0", "\nrevision="+strconv.FormatInt(cluster.Revision, 10),
		"\nmember_ids=''", "\nmember_ids="+words.SingleQuote(strings.Join(cluster.MemberIDs, "\n")),
		"\nmember_names=''", "\nmember_names="+words.SingleQuote(strings.Join(cluster.Members, "\n")),
	).Replace(applyScript)
}
