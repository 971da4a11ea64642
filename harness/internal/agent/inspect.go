package agent

import (
	"bytes"
	"context"
	"encoding/json"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/etcdfiles"
)

var _ etcdfiles.Inspector = (*Host)(nil)

// Inspect describes etcd's files on the host.
func (h *Host) Inspect(ctx context.Context, q etcdfiles.Query) (state etcdfiles.State, err error) {
	var text bytes.Buffer
	if _, err := h.ask(ctx, "inspect etcd's files on", request{Verb: verbInspect, Query: q}, harness.Streams{Out: &text}); err != nil {
		return state, err
	}
	err = json.Unmarshal(text.Bytes(), &state)
	return state, err
}
