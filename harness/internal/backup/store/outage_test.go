package store

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"path/filepath"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/s3server"
)

// Everything that is asked of an S3 server.
func everyCall(t *testing.T, p place, s Store, content []byte) map[string]func(context.Context) error {
	path := filepath.Join(t.TempDir(), "got.db")
	return map[string]func(context.Context) error{
		"put": func(ctx context.Context) error {
			_, err := s.Put(ctx, "a.db", int64(len(content)), bytes.NewReader(content))
			return err
		},
		"get": func(ctx context.Context) error {
			_, err := s.Get(ctx, "a.db", io.Discard)
			return err
		},
		"fetch": func(ctx context.Context) error {
			_, err := Fetch(ctx, s, "a.db", path)
			return err
		},
		"list": func(ctx context.Context) error {
			_, err := s.List(ctx)
			return err
		},
		"open": func(ctx context.Context) error {
			again, err := Open(ctx, p.location, p.options)
			if err != nil {
				return err
			}
			return again.Close()
		},
	}
}

func TestServerBusy(t *testing.T) {
	p, server := ourServer(t)
	s := p.open(t)
	content := bytesOf(1000)
	put(t, s, "a.db", content)
	for what, call := range everyCall(t, p, s, content) {
		server.Inject(s3server.Requests{}, attempts-1, s3server.Busy{})
		if err := call(t.Context()); err != nil {
			t.Errorf("%s, when the server was busy for a moment: %v", what, err)
		}
		if struck := server.Mend(); struck != attempts-1 {
			t.Errorf("%s: %d requests were struck", what, struck)
		}
		server.Inject(s3server.Requests{}, 0, s3server.Busy{})
		refused(t, call(t.Context()), ErrUnavailable, p.location, "SlowDown")
		if struck := server.Mend(); struck != attempts {
			t.Errorf("%s was tried %d times", what, struck)
		}
	}
	if got, _ := get(t, s, "a.db"); !bytes.Equal(got, content) {
		t.Error("what was put is not what came back")
	}
}

func TestCutWhileGetting(t *testing.T) {
	const size = 4*chunk + 11
	p, server := ourServer(t)
	s := p.open(t)
	put(t, s, "a.db", bytesOf(size))
	for _, after := range []int64{0, 1, chunk, size - 1} {
		server.Inject(s3server.Requests{Method: http.MethodGet, Key: prefixName + "/a.db"}, 0, s3server.Cut{After: after})
		_, err := s.Get(t.Context(), "a.db", io.Discard)
		refused(t, err, ErrUnavailable, "get "+p.location+"/a.db: ")
		fetchRefused(t, s, "a.db", ErrUnavailable)
		if struck := server.Mend(); struck < 3 {
			t.Errorf("cut after %d: %d requests were struck", after, struck)
		}
	}
	if got, _ := get(t, s, "a.db"); !bytes.Equal(got, bytesOf(size)) {
		t.Error("what was put is not what came back")
	}
}

func TestCutWhilePutting(t *testing.T) {
	content := bytesOf(4*chunk + 11)
	p, server := ourServer(t)
	s := p.open(t)
	puts := s3server.Requests{Method: http.MethodPut}
	for _, after := range []int64{0, 1, chunk, 4 * chunk} {
		server.Inject(puts, 0, s3server.Cut{After: after})
		_, err := s.Put(t.Context(), "a.db", int64(len(content)), bytes.NewReader(content))
		refused(t, err, ErrUnavailable, "put "+p.location+"/a.db: ")
		if struck := server.Mend(); struck < attempts {
			t.Errorf("cut after %d: tried %d times", after, struck)
		}
		if got := listed(t, s); len(got) != 0 {
			t.Errorf("it holds %q", got)
		}
	}
	server.Inject(puts, 1, s3server.Cut{After: chunk})
	put(t, s, "a.db", content)
	if got, _ := get(t, s, "a.db"); !bytes.Equal(got, content) {
		t.Error("what was put at the second try is not what came back")
	}
}

func TestServerGone(t *testing.T) {
	p, server := ourServer(t)
	s := p.open(t)
	put(t, s, "a.db", bytesOf(10))
	calls := everyCall(t, p, s, bytesOf(10))
	if err := server.Close(); err != nil {
		t.Fatal(err)
	}
	for _, call := range calls {
		refused(t, call(t.Context()), ErrUnavailable, p.location)
	}
}

// inParts has objects above a size put in parts, at the least size that S3 allows.
func inParts(t *testing.T, s Store) (part int) {
	b, ok := s.(*bucket)
	if !ok {
		t.Skip("a directory has no parts")
	}
	b.onePut, b.part = 5<<20, 5<<20
	return 5 << 20
}

func TestPutInParts(t *testing.T) {
	everywhere(t, func(t *testing.T, p place) {
		s := p.open(t)
		part := inParts(t, s)
		content := bytesOf(2*part + 17)
		put(t, s, "large.db", content)
		if got, o := get(t, s, "large.db"); !bytes.Equal(got, content) || !o.Checked {
			t.Errorf("what came in parts came back as %+v, the same: %v", o, bytes.Equal(got, content))
		}
		if err := (s3server.BitFlipped{Byte: int64(part)}).Do(p.file(t, "large.db")); err != nil {
			t.Fatal(err)
		}
		fetchRefused(t, s, "large.db", ErrDamaged)
	})
}

func TestCutWhilePuttingParts(t *testing.T) {
	p, server := ourServer(t)
	s := p.open(t)
	content := bytesOf(2*inParts(t, s) + 17)
	for _, on := range []s3server.Requests{{Method: http.MethodPut}, {Method: http.MethodPost}} {
		server.Inject(on, 1, s3server.Cut{After: 100})
		put(t, s, "once.db", content)
		if struck := server.Mend(); struck != 1 {
			t.Errorf("%v: %d were struck", on, struck)
		}
		server.Inject(on, 0, s3server.Busy{})
		_, err := s.Put(t.Context(), "never.db", int64(len(content)), bytes.NewReader(content))
		refused(t, err, ErrUnavailable)
		server.Mend()
	}
	if got := listed(t, s); len(got) != 1 {
		t.Errorf("it holds %q", got)
	}
}
