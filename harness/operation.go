package harness

import (
	"fmt"
	"iter"
	"strings"
	"time"
)

// Outcome is how an operation ended for the client that asked for it.
type Outcome uint8

// The outcomes. The zero value is Unknown, which means that the operation may have taken effect, or may still do so.
const (
	Unknown  Outcome = iota // everything that is neither of the others
	Acked                   // etcd answered that it is done
	Rejected                // etcd refused it before proposing it to Raft, so it never takes effect
)

func (o Outcome) String() string { return [...]string{"unknown", "acked", "rejected"}[o] }

// OpKind is the purpose of an operation.
type OpKind uint8

// The kinds of operation. Lease operations are not used to determine the recovery point.
const (
	WriteOp OpKind = iota // a transaction by a writer
	ProbeOp               // a write by the availability probe, which measures the outage
	StockOp               // a write by the client with default settings, whose outage is reported for comparison
	LeaseOp               // a write to a leased key
	ReadOp                // a read of a key that other clients write; it has no Effects
)

func (k OpKind) String() string { return [...]string{"write", "probe", "stock", "lease", "read"}[k] }

// Operation is one request, as its client saw it. Every kind except ReadOp writes keys.
type Operation struct {
	ID      uint64 // position in the operation log, from 1
	Client  string // "writer-3", "probe"
	Kind    OpKind
	Call    time.Duration // offset from the drill's start at which it was sent
	Return  time.Duration // offset at which the client knew its outcome, or gave up
	Outcome Outcome
	Error   string // not Acked: the error from etcd or the client library
	// Sent is the earliest time at which the acknowledged request can have been passed to a connection. It is later than Call
	// if the client had to wait for a connection. It is 0 if unknown, as in operation logs of older versions. See SentAt.
	Sent time.Duration
	// Epoch is the number of times that clients had been given new endpoints before the call. A StockOp that is still waiting
	// to be sent at the next such change may go to the new endpoints.
	Epoch int
	// Effects are the changes that the operation makes, atomically, if it takes effect.
	Effects []Effect
	// Read is the result of an answered ReadOp; nil for others.
	Read *Read

	// The remaining fields are set only if Outcome is Acked.
	Effective bool   // it changed the store (a failed compare does not)
	Revision  int64  // header revision; if Effective, the revision of the change
	ClusterID uint64 // the member that answered
	MemberID  uint64
	Term      uint64
}

// SentAt returns the offset before which no member can have received the acknowledged request.
func (o *Operation) SentAt() time.Duration { return max(o.Call, o.Sent) }

func (o Operation) String() string {
	var text strings.Builder
	fmt.Fprintf(&text, "#%d %s by %s at %.3fs", o.ID, o.Kind, o.Client, o.Call.Seconds())
	if o.SentAt() >= o.Call+time.Millisecond {
		fmt.Fprintf(&text, ", sent at %.3fs", o.SentAt().Seconds())
	}
	if o.Read != nil {
		text.WriteString(o.Read.String())
	}
	for _, e := range o.Effects {
		verb := "put"
		if e.Delete {
			verb = "delete"
		}
		fmt.Fprintf(&text, ", %s %s", verb, e.Key)
	}
	if o.Outcome == Acked {
		return text.String() + fmt.Sprintf(": acked at %.3fs, revision %d by member %x of cluster %x in term %d", o.Return.Seconds(), o.Revision, o.MemberID, o.ClusterID, o.Term)
	}
	return text.String() + fmt.Sprintf(": %s at %.3fs (%s)", o.Outcome, o.Return.Seconds(), o.Error)
}

// Read is a key as a client read it.
type Read struct {
	Key string
	// Serializable is true if one member answered from its local data. It may be behind, but its response was true at the
	// revision of the answer.
	Serializable bool
	Found        *KeyState // nil if the key was absent
}

func (r *Read) String() string {
	how, found := "", "absent"
	if r.Serializable {
		how = " serializably"
	}
	if r.Found != nil {
		found = fmt.Sprintf("of revision %d", r.Found.ModRevision)
	}
	return fmt.Sprintf(", %s%s: %s", r.Key, how, found)
}

// Effect is an operation's change to one key.
type Effect struct {
	Key    string
	Delete bool
	Value  uint64 // hash of the value put; values are unique in a run. Puts only
	Lease  int64  // lease the key is attached to, 0 for none
	// Guarded means that the operation takes effect only if the key's mod_revision is Guard, or if the key is absent and Guard
	// is 0.
	Guarded bool
	Guard   int64
}

// KeyState is a key as it was found in the recovered cluster.
type KeyState struct {
	Key            string
	Value          uint64 // hash, as in Effect
	CreateRevision int64
	ModRevision    int64
	Version        int64
	Lease          int64
}

// WatchEvent is a change that the long-lived watcher received.
type WatchEvent struct {
	Key      string
	Delete   bool
	Value    uint64
	Revision int64
	At       time.Duration
}

// KeyHistory is all that is known of one key.
type KeyHistory struct {
	Key   string
	Ops   []Operation  // every operation with an effect on the key, in order of ID
	Seen  []WatchEvent // in order of arrival
	Final *KeyState    // nil if the key is absent at the end
	// Replayed are the key's changes in the recovered cluster, in order of revision. See ReplayRecord.
	Replayed []WatchEvent
}

// EffectOn returns the operation's effect on the key; ok is false if it has none.
func (o Operation) EffectOn(key string) (e Effect, ok bool) {
	for _, e := range o.Effects {
		if e.Key == key {
			return e, true
		}
	}
	return Effect{}, false
}

// Ledger holds the responses to clients, and the data found at the end. Its iterators may be used repeatedly, and stream,
// so memory does not grow with the number of operations. An error ends the iteration and names the damaged file and the
// record.
type Ledger interface {
	// Operations yields every operation in order of ID, as they were recorded. Return may be out of order by a few
	// milliseconds.
	Operations() iter.Seq2[Operation, error]
	// Keys yields, in byte order, every key that the traffic touched, that the watcher saw, or that was found under the
	// traffic's prefix.
	Keys() iter.Seq2[KeyHistory, error]
	// RecordWrites yields the writes through the declared applications. Those of one application are in order.
	RecordWrites() iter.Seq2[RecordWrite, error]
}
