package workload

import (
	"errors"
	"net"
	"testing"

	"google.golang.org/grpc"

	"github.com/etcd-firedrill/firedrill/harness"
)

// A member that shuts down may leave a stream unanswered. Nothing is sent on such a stream, because that would block Stop
// until a member is back.
func TestNoProgressIsRequestedOnAnUnansweredStream(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	silent := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		<-stream.Context().Done()
		return nil
	}))
	go func() { _ = silent.Serve(listener) }()
	defer silent.Stop()
	w := startTraffic(t, config(t, &book{}, []string{listener.Addr().String()})).watcher
	w.mu.Lock()
	w.rec = harness.WatcherRecord{Opened: true, From: 1}
	w.mu.Unlock()
	eventually(t, "the watcher has a stream", func() error {
		if !w.watch.connected() {
			return errors.New("it has none")
		}
		return nil
	})
	w.watch.mu.Lock()
	defer w.watch.mu.Unlock()
	if w.watch.progress != nil {
		t.Error("progress would be requested")
	}
}
