package check

import (
	"errors"
	"fmt"
	"io"
	"math"
	"reflect"
	"slices"
	"strconv"
	"time"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"

	"github.com/etcd-firedrill/firedrill/harness"
)

// maxSteps limits the model's steps for one part, in addition to one step for each operation. It bounds time and memory.
const maxSteps = 1 << 16

// orderBits is the number of low bits of a timestamp that hold an operation's position in its part. That allows 1,048,576
// operations in a part, and parts that last two hours.
const orderBits = 20

// otherKeys is the one key in the model that represents all keys outside the drill's traffic.
const otherKeys = "keys of other clients"

// values holds the model's state of each key that exists.
type values map[string]model.ValueRevision

// modelOp is one operation as the model takes it.
type modelOp struct {
	harness.Operation
	revision   int64         // the store's revision after the operation
	changes    bool          // the operation changed the store
	answeredAt time.Duration // when the client got the response, or MaxInt64 if it got none
	read       bool          // the operation is a read, and found is its result
	found      *harness.KeyState
	foreign    bool // the operation stands for a write of another client
}

func (t modelOp) String() string {
	switch {
	case t.Read != nil:
		t.Effects = nil
		return t.Operation.String()
	case !t.read:
		return t.Operation.String()
	case t.found == nil:
		return fmt.Sprintf("the absence of %s at the end", t.Effects[0].Key)
	}
	return fmt.Sprintf("the final value of %s, at revision %d", t.found.Key, t.found.ModRevision)
}

// apply applies the operation to the keys.
func (v values) apply(t *modelOp) {
	if !t.changes {
		return
	}
	for _, e := range t.Effects {
		if e.Delete {
			delete(v, e.Key)
			continue
		}
		v[e.Key] = model.ValueRevision{Value: valueOf(e.Value), ModRevision: t.revision, Version: v[e.Key].Version + 1}
	}
}

func valueOf(hash uint64) model.ValueOrHash {
	return model.ValueOrHash{Value: strconv.FormatUint(hash, 16)}
}

// part is a sequence of operations with consecutive revisions, and the state before them.
type part struct {
	revision int64
	values   values
	ops      []modelOp
}

// lastRevision returns the revision after the part.
func (p *part) lastRevision() int64 {
	if len(p.ops) == 0 {
		return p.revision
	}
	return p.ops[len(p.ops)-1].revision
}

// addForeignWrites adds the writes of other clients that led to this revision.
func (p *part) addForeignWrites(upTo int64) {
	var sent time.Duration
	for i := range p.ops {
		sent = max(sent, p.ops[i].SentAt())
	}
	for revision := p.lastRevision() + 1; revision <= upTo; revision++ {
		o := harness.Operation{Client: "another client", Call: sent, Effects: []harness.Effect{{Key: otherKeys}}}
		p.ops = append(p.ops, modelOp{Operation: o, revision: revision, changes: true, answeredAt: math.MaxInt64, foreign: true})
	}
}

func (p *part) keys() []string {
	var keys []string
	for _, t := range p.ops {
		for _, e := range t.Effects {
			keys = append(keys, e.Key)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// model returns etcd's model in the state before the part. It uses reflection, because the state's type is not exported.
func (p *part) model(steps *int) porcupine.Model {
	keys := p.keys()
	m := model.NonDeterministicModel(keys)
	fresh, step := m.Init, m.Step
	m.Init = func() any {
		states := fresh()
		first := reflect.ValueOf(states).Index(0)
		state := first.Interface().(model.EtcdState)
		state.Revision = p.revision
		for i, key := range keys {
			if v, ok := p.values[key]; ok {
				state.KeyValues[i] = &v
			}
		}
		first.Set(reflect.ValueOf(state))
		return states
	}

	m.Step = func(state, request, answer any) (bool, any) {
		*steps++
		if *steps > maxSteps+len(p.ops) {
			return false, state
		}
		return step(state, request, answer)
	}
	return readsInTurn(m)
}

// turn wraps a request or a model state for readsInTurn. In a request, reads is the number of earlier operations in the part
// that change nothing. In a state, it is the number of such operations that are already linearized.
type turn struct {
	of      any
	reads   int
	changes bool
}

// readsInTurn keeps Porcupine from trying each subset of the reads when a history is not linearizable. This excludes no valid
// order: a response names its revision, so a skipped read cannot be placed later, and reads of one revision commute.
func readsInTurn(m porcupine.Model) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return turn{of: m.Init()} },
		Step: func(state, request, answer any) (bool, any) {
			s := state.(turn)
			r := request.(turn)
			if s.reads < r.reads {
				return false, state
			}
			if !r.changes {
				s.reads++
			}
			ok, next := m.Step(s.of, r.of, answer)
			return ok, turn{of: next, reads: s.reads}
		},
		Equal:             func(a, b any) bool { return m.Equal(a.(turn).of, b.(turn).of) },
		DescribeOperation: func(request, answer any) string { return m.DescribeOperation(request.(turn).of, answer) },
		DescribeState:     func(state any) string { return m.DescribeState(state.(turn).of) },
	}
}

// history converts the part for Porcupine. An operation took effect no sooner than one with a smaller revision, so its call
// can be moved after the call of that one. Porcupine tries operations in the order of their calls, so its first attempt is
// then the right one, however many operations were concurrent.
func (p *part) history() []porcupine.Operation {
	begin := time.Duration(math.MaxInt64)
	end := time.Duration(0)
	for _, t := range p.ops {
		begin = min(begin, t.SentAt(), t.answeredAt)
		end = max(end, t.Return, t.SentAt())
	}
	// The low bits order the operations that have the same nanosecond.
	moment := func(at time.Duration, place int) int64 { return int64(min(at, end+1)-begin)<<orderBits + int64(place) }

	sent, reads := begin, 0
	clients := map[string]int{}
	now := values{}
	for _, key := range p.keys() {
		if v, ok := p.values[key]; ok {
			now[key] = v
		}
	}

	list := make([]porcupine.Operation, 0, len(p.ops))
	for i := range p.ops {
		t := &p.ops[i]
		client, known := clients[t.Client]
		if !known {
			client = len(clients)
			clients[t.Client] = client
		}

		sent = max(sent, t.SentAt())
		o := porcupine.Operation{ClientId: client, Return: moment(t.answeredAt, 1<<orderBits-1)}
		o.Call = min(moment(sent, i), o.Return)
		if t.foreign {
			o.Return = o.Call // its revision fixes its place, so no other place is worth trying
		}
		if t.read {
			o.Input, o.Output = modelRead(t, now[t.Effects[0].Key].Version)
		} else {
			o.Input, o.Output = modelWrite(t)
			now.apply(t)
		}
		o.Input = turn{of: o.Input, reads: reads, changes: t.changes}
		if !t.changes {
			reads++
		}
		list = append(list, o)
	}
	return list
}

// modelWrite returns a write as a transaction of the model, and the response that its client got.
func modelWrite(t *modelOp) (model.EtcdRequest, model.MaybeEtcdResponse) {
	txn := &model.TxnRequest{}
	answer := &model.TxnResponse{Failure: !t.changes, Results: []model.EtcdOperationResult{}}
	for _, e := range t.Effects {
		if e.Guarded {
			txn.Conditions = append(txn.Conditions, model.EtcdCondition{Key: e.Key, ExpectedRevision: e.Guard})
		}
		o := model.EtcdOperation{Type: model.PutOperation, Put: model.PutOptions{Key: e.Key, Value: valueOf(e.Value)}}
		result := model.EtcdOperationResult{}
		if e.Delete {
			o = model.EtcdOperation{Type: model.DeleteOperation, Delete: model.DeleteOptions{Key: e.Key}}
			result.Deleted = 1
		}
		txn.OperationsOnSuccess = append(txn.OperationsOnSuccess, o)
		if t.changes {
			answer.Results = append(answer.Results, result)
		}
	}

	request := model.EtcdRequest{Type: model.Txn, Txn: txn}
	if t.Outcome != harness.Acked {
		return request, model.MaybeEtcdResponse{Persisted: true, PersistedRevision: t.revision}
	}
	return request, model.MaybeEtcdResponse{Txn: answer, Revision: t.revision}
}

// modelRead returns a read as a request of the model, and the response with the value that was found. The key's version is
// taken from the model, because an unobserved write may have raised the real one.
func modelRead(t *modelOp, version int64) (model.EtcdRequest, model.MaybeEtcdResponse) {
	key := t.Effects[0].Key
	answer := &model.RangeResponse{KVs: []model.KeyValue{}}
	if t.found != nil {
		found := model.ValueRevision{Value: valueOf(t.found.Value), ModRevision: t.found.ModRevision, Version: version}
		answer.KVs = append(answer.KVs, model.KeyValue{Key: key, ValueRevision: found})
		answer.Count = 1
	}
	return model.EtcdRequest{Type: model.Range, Range: &model.RangeRequest{Start: key}},
		model.MaybeEtcdResponse{Range: answer, Revision: t.revision}
}

var errExhausted = errors.New("the linearizability check gave up, because there are too many possible orderings")

// isLinearizable reports whether the model finds an order.
func (p *part) isLinearizable() (bool, error) {
	steps := 0
	if porcupine.CheckOperations(p.model(&steps), p.history()) {
		return true, nil
	}
	if steps > maxSteps+len(p.ops) {
		return false, errExhausted
	}
	return false, nil
}

// misfit returns the first operation that is missing from the longest partial linearization.
func (p *part) misfit() modelOp {
	steps := 0
	_, info := porcupine.CheckOperationsVerbose(p.model(&steps), p.history(), 0)
	placed := make([]bool, len(p.ops))
	longest := []int{}
	for _, order := range info.PartialLinearizations()[0] {
		if len(order) > len(longest) {
			longest = order
		}
	}
	for _, i := range longest {
		placed[i] = true
	}
	return p.ops[max(0, slices.Index(placed, false))]
}

// draw writes porcupine's picture of the part.
func (p *part) draw(page io.Writer) error {
	steps := 0
	m := p.model(&steps)
	_, info := porcupine.CheckOperationsVerbose(m, p.history(), 0)
	steps = 0
	return porcupine.Visualize(m, info, page)
}
