package check

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestHalfATransactionIsTornUnlessAnotherWriteExplainsIt(t *testing.T) {
	created := acked(inOld, 10, put(1))
	createdAnew := acked(inNew, 12, put(1))
	for name, c := range map[string]struct {
		onX            harness.Effect
		others         ops
		x              *harness.KeyState
		yIsThere, want bool
	}{
		"nothing took effect":                    {put(2), nil, nil, false, false},
		"x was not deleted":                      {del, ops{created}, holds(1, 10), true, true},
		"x is absent, and was only put":          {put(2), ops{timedOut(inNew, put(3))}, nil, true, true},
		"x was deleted later":                    {put(2), ops{acked(inNew+9, 40, ifAt(5, del))}, nil, true, false},
		"only x was deleted":                     {del, ops{created}, nil, false, true},
		"only a new x was deleted":               {del, ops{createdAnew}, nil, false, true},
		"another write deleted x":                {del, ops{createdAnew, acked(inNew, 13, del)}, nil, false, false},
		"another write may have deleted x":       {del, ops{createdAnew, timedOut(inNew, del)}, nil, false, false},
		"another write may have put x":           {del, ops{createdAnew, timedOut(inNew, put(3))}, nil, false, true},
		"the other delete is of the old history": {del, ops{createdAnew, timedOut(inOld, del)}, nil, false, true},
	} {
		both := timedOut(inNew+5, c.onX, harness.Effect{Key: "y", Value: 7})
		x := historyOfX(append(ops{both}, c.others...), c.x)
		y := harness.KeyHistory{Key: "y", Ops: x.Ops[:1]}
		if c.yIsThere {
			y.Final = &harness.KeyState{Key: "y", Value: 7, ModRevision: 30}
		}

		var txns transactions
		txns.addKey(twoHistories().bookOf(x))
		txns.addKey(twoHistories().bookOf(y))
		if torn := txns.listTorn(nil); !c.yIsThere && torn != nil {
			t.Errorf("%s: got %q without any cut, want no complaint", name, torn)
		}
		if got := len(txns.listTorn(revisionSet{{11, 11}})) > 0; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
