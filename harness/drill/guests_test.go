package drill

import (
	"context"
	"errors"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

type rackForGuests struct {
	harness.Rack
	open     error
	confined string
}

func (r rackForGuests) CheckNetworkIsClosed(context.Context) error { return r.open }
func (r rackForGuests) WhyConfined() string                        { return r.confined }

func TestPlayersAreInvitedOnlyToAClosedNetwork(t *testing.T) {
	type result struct{ refused, warned bool }
	for name, c := range map[string]struct {
		rack harness.Rack
		want result
	}{
		"isolated hosts":    {rackForGuests{}, result{}},
		"no user namespace": {rackForGuests{confined: "the image has a volume"}, result{warned: true}},
		"an open network":   {rackForGuests{open: errors.New("open")}, result{refused: true}},
		"other hosts":       {struct{ harness.Rack }{}, result{refused: true}},
	} {
		var got result
		err := guestRuntime{warn: func(string) { got.warned = true }}.checkIsolation(t.Context(), c.rack)
		got.refused = err != nil
		if got != c.want {
			t.Errorf("%s: got %+v (%v), want %+v", name, got, err, c.want)
		}
	}
}
