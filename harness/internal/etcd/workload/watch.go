package workload

import (
	"context"
	"sync"
	"time"

	"google.golang.org/grpc"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// watchRetry is the pause before a stream that broke is opened again.
const watchRetry = 20 * time.Millisecond

// watch is a watch on a range of keys that stays open throughout the drill. If its stream breaks or the endpoints
// change, it opens another. It speaks the watch protocol itself, because clientv3 resumes streams silently and in its
// own way.
type watch struct {
	t        *Traffic
	key, end string // the range, as etcd takes it
	of       watching

	mu       sync.Mutex
	reopen   context.CancelFunc // ends the current stream; nil means none
	progress func() error       // requests a progress notification on the current stream; nil without a stream
}

// watching is the owner of a watch. Its methods are called one at a time.
type watching interface {
	// from returns the revision to watch from, before each stream; ok is false if it is not known now.
	from(ctx context.Context, c *clientv3.Client) (revision int64, ok bool)
	// opened is called when etcd has accepted the watch. If it returns false, the stream is closed.
	opened(ctx context.Context, c *clientv3.Client, from int64) (stay bool)
	// take handles a response with events, a progress notification or a compaction error. It returns left to close this stream,
	// and also over to stop watching altogether.
	take(resp *pb.WatchResponse, from int64) (left, over bool)
}

// hold watches until the owner is done or ctx ends.
func (w *watch) hold(ctx context.Context) {
	pause := time.NewTicker(watchRetry)
	defer pause.Stop()
	for !w.attempt(ctx) && next(ctx, pause) {
	}
}

// attempt watches until the stream breaks or the endpoints change. It returns true if the owner wants to stop watching.
func (w *watch) attempt(ctx context.Context) (over bool) {
	c := w.t.begin()
	defer c.release()
	ctx, end := c.link.while(ctx)
	defer end()
	from, ok := w.of.from(ctx, c.link.client)
	if !ok {
		return false
	}
	// Require a leader, as kube-apiserver does, so that a member without a leader returns an error instead of keeping a silent
	// stream open.
	stream, err := pb.NewWatchClient(c.link.client.ActiveConnection()).Watch(clientv3.WithRequireLeader(ctx), grpc.WaitForReady(true))
	if err != nil {
		return false
	}
	if err := stream.Send(w.request(from)); err != nil {
		return false
	}
	progress := func() error {
		return stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}})
	}
	w.setStream(end, nil)
	defer w.setStream(nil, nil)
	for {
		resp, err := stream.Recv()
		if err != nil {
			return false
		}
		// Allow progress requests only after the first response. Until then, gRPC may be waiting for another member, and Send
		// would block.
		w.setStream(end, progress)
		switch {
		case resp.CompactRevision != 0 || (!resp.Canceled && !resp.Created):
			if left, over := w.of.take(resp, from); left {
				return over
			}
		case resp.Canceled:
			return false // for example without a leader, or under overload; the caller retries
		case !w.of.opened(ctx, c.link.client, from):
			return false
		}
	}
}

func (w *watch) request(from int64) *pb.WatchRequest {
	return &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{
		Key: []byte(w.key), RangeEnd: []byte(w.end), StartRevision: from,
	}}}
}

func (w *watch) setStream(reopen context.CancelFunc, progress func() error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.reopen = reopen
	w.progress = progress
}

// connected reports whether there is a stream that is not known to be broken.
func (w *watch) connected() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.reopen != nil
}

// ask requests progress on the current stream.
func (w *watch) ask() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.progress != nil {
		_ = w.progress() // a stream that is broken is seen by its reader
	}
}

// renew replaces the current stream by another.
func (w *watch) renew() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.reopen != nil {
		w.reopen()
	}
}

// progressInterval is how often awaitProgress requests progress.
const progressInterval = 100 * time.Millisecond

// awaitProgress waits until enough returns true. Meanwhile it requests progress notifications, and reconnects at the given interval in
// case a member hangs. It returns false if ctx ends first.
func (w *watch) awaitProgress(ctx context.Context, every time.Duration, enough func() bool) bool {
	asked := time.NewTicker(progressInterval)
	again := time.NewTicker(every)
	defer asked.Stop()
	defer again.Stop()
	for !enough() {
		select {
		case <-ctx.Done():
			return false
		case <-asked.C:
			w.ask()
		case <-again.C:
			w.renew()
		}
	}
	return true
}
