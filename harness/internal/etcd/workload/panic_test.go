package workload

import (
	"errors"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// torn is a ledger that panics.
type torn struct{ book }

func (*torn) Append(harness.Operation) (uint64, error) { panic("the ledger is out of order") }

// A panic in a client is a fault of the harness, and neither ends the process nor hinders Announce and Stop.
func TestPanics(t *testing.T) {
	nobody := []string{"127.0.0.1:1"}
	traffic := startTraffic(t, config(t, &torn{}, nobody))
	failed := traffic.await(within(t, 20*time.Second), "it fails", func() (bool, string) { return false, "it runs on" })
	if err := traffic.Announce(nobody); err != nil {
		t.Error(err)
	}
	_, err := traffic.Stop(within(t, 20*time.Second))
	for _, err := range []error{failed, err} {
		if _, ok := errors.AsType[*crew.Crash](err); !ok {
			t.Errorf("%v", err)
		}
	}
}
