package client

import (
	"context"

	"google.golang.org/grpc/stats"
)

type sendingKey struct{}

// Sending returns a context that makes a client call note each time a request may be about to be sent: when the request begins,
// when a connection that it waited for becomes ready, and on each retry. The last call belongs to the attempt that got the
// response.
func Sending(ctx context.Context, note func()) context.Context {
	return context.WithValue(ctx, sendingKey{}, note)
}

// sending is a gRPC stats handler that calls the function passed to Sending before a request is sent.
type sending struct{}

func (sending) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context { return ctx }

func (sending) HandleRPC(ctx context.Context, what stats.RPCStats) {
	switch what.(type) {
	case *stats.Begin, *stats.DelayedPickComplete:
		if note, asked := ctx.Value(sendingKey{}).(func()); asked {
			note()
		}
	}
}

func (sending) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }

func (sending) HandleConn(context.Context, stats.ConnStats) {}
