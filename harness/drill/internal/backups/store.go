package backups

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/s3server"
	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/store"
)

// Store is where the site keeps its backups: the user's store, a directory in the recorder's
// DataDir, or a bucket of an S3 server that lives as long as the drill. Hosts reach it only
// through the drill, so they need no credentials.
type Store struct {
	Dir     string        // of the backups, if they are plain files of the drill's own; else ""
	Secrets store.Secrets // its credentials, which nothing may write down

	objects store.Store
	prefix  string // of names in the user's store
	scratch string // directory for backups on their way
	fetches atomic.Uint64

	mu   sync.Mutex
	puts map[string]bool // objects of ours that may be there

	own *ownServer // nil: backups are kept elsewhere
}

// ownServer is an S3 server of the drill's own.
type ownServer struct {
	server           *s3server.Server
	endpoint, bucket string
	ended            chan error
}

// Open opens the store: the user's at this location, or one of the drill's own. It comes
// before anything else is started, so that a store that cannot be reached is known early.
func (b *Backups) Open(ctx context.Context, location, endpoint string) (err error) {
	s := b.Store
	own := filepath.Join(b.recorder.DataDir, record.BackupsDir)
	s.scratch = filepath.Join(b.recorder.DataDir, "on-its-way")
	if err := errors.Join(os.MkdirAll(own, 0o700), os.Mkdir(s.scratch, 0o700)); err != nil {
		return fmt.Errorf("open the backup store: %w", err)
	}
	switch {
	case location != "":
		s.prefix = store.DrillPrefix + b.recorder.ID + "/"
		s.objects, err = store.Open(ctx, location, store.Options{Endpoint: endpoint})
	case b.Job.Bucket != "":
		err = s.serve(ctx, own, b.Job.Bucket)
	default:
		s.Dir = own
		s.objects, err = store.Open(ctx, own, store.Options{})
	}
	if err == nil {
		s.Secrets = store.SecretsOf(s.objects)
	}
	return err
}

// serve starts an S3 server for the drill and opens its bucket.
func (s *Store) serve(ctx context.Context, dir, bucket string) error {
	server, err := s3server.New(dir, bucket)
	if err != nil {
		return err
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return errors.Join(fmt.Errorf("start the drill's S3 server: %w", err), server.Close())
	}
	s.own = &ownServer{server: server, endpoint: "http://" + l.Addr().String(), bucket: bucket, ended: make(chan error, 1)}
	go func() { s.own.ended <- crew.Surely(func() error { return server.Serve(l) }) }()
	credentials := server.Credentials()
	s.objects, err = store.Open(ctx, "s3://"+bucket, store.Options{
		Endpoint:    s.own.endpoint,
		Credentials: store.Credentials{AccessKey: credentials.AccessKey, SecretKey: credentials.SecretKey},
	})
	return err
}

// Location is what a person writes to reach the drill's backups.
func (s *Store) Location() string { return strings.TrimSuffix(s.objects.String()+"/"+s.prefix, "/") }

// Own returns the S3 server of the drill's own, if backups are kept there.
func (s *Store) Own() (endpoint string, credentials s3server.Credentials, ok bool) {
	if s.own == nil {
		return "", s3server.Credentials{}, false
	}
	return s.own.endpoint, s.own.server.Credentials(), true
}

// put keeps a local file and returns its SHA-256.
func (s *Store) put(ctx context.Context, name, path string) (sum string, err error) {
	f, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("store %s: %w", name, err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return "", fmt.Errorf("store %s: %w", name, err)
	}
	return s.putFrom(ctx, name, info.Size(), f)
}

func (s *Store) putFrom(ctx context.Context, name string, size int64, content io.ReaderAt) (sum string, err error) {
	s.mu.Lock()
	if s.puts == nil {
		s.puts = map[string]bool{}
	}
	s.puts[name] = true
	s.mu.Unlock()
	kept, err := s.objects.Put(ctx, s.prefix+name, size, content)
	return kept.SHA256, err
}

// ErrUnfit is wrapped by errors of objects that cannot be used, because of the store or of
// somebody who wrote to it.
var ErrUnfit = errors.New("unusable backup")

// fetch makes a local file of an object, for one host. done removes it again. An object that
// is missing, damaged, or not the one that was kept is ErrUnfit.
func (s *Store) fetch(ctx context.Context, name, sum, host string) (path string, done func(), err error) {
	// Several may be on their way to the same place.
	path = filepath.Join(s.scratch, fmt.Sprintf("%s.%s.%d", filepath.Base(name), host, s.fetches.Add(1)))
	got, err := store.Fetch(ctx, s.objects, s.prefix+name, path)
	done = func() { _ = os.Remove(path) } // Close removes what is left
	switch {
	case errors.Is(err, store.ErrDamaged), errors.Is(err, store.ErrNotFound), errors.Is(err, store.ErrUnchecked):
		return "", func() {}, fmt.Errorf("%w: %w", ErrUnfit, err)
	case errors.Is(err, store.ErrUnavailable) && ctx.Err() != nil:
		return "", func() {}, s.silent(ctx, name, err)
	case err != nil:
		return "", func() {}, err
	case sum != "" && got.SHA256 != sum:
		done()
		return "", func() {}, fmt.Errorf("%w: %s in %s has changed since it was stored: its SHA-256 is %s instead of %s", ErrUnfit, name, s.objects, got.SHA256, sum)
	}
	return path, done, nil
}

// ErrSilent is wrapped where time ran out because the store does not answer at all.
var ErrSilent = errors.New("the backup store does not respond")

// silentTimeout is how long a store has to show that it is there.
const silentTimeout = 5 * time.Second

// silent decides whether the store is to blame for a fetch for which time ran out. A recovery
// has to cope with a slow store. No procedure could have done better with one that does not
// answer even now.
func (s *Store) silent(ctx context.Context, name string, err error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), silentTimeout)
	defer cancel()
	if _, again := s.objects.Look(ctx, s.prefix+name); !errors.Is(again, store.ErrUnavailable) {
		return err
	}
	return fmt.Errorf("%w: %w", ErrSilent, err)
}

// remove removes an object of ours from the store. It may never have been put, or be gone already.
func (s *Store) remove(ctx context.Context, name string) error {
	if err := s.objects.Remove(ctx, s.prefix+name); err != nil && !errors.Is(err, store.ErrNotFound) {
		return fmt.Errorf("remove the drill's object %s: %w", name, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.puts, name)
	return nil
}

// clear removes everything that the drill put into the user's store.
func (s *Store) clear(ctx context.Context) error {
	s.mu.Lock()
	names := slices.Sorted(maps.Keys(s.puts))
	s.mu.Unlock()
	var errs []error
	for _, name := range names {
		errs = append(errs, s.remove(ctx, name))
	}
	return hint.Add(errors.Join(errs...), "grant the credentials permission to delete objects, or pass --keep-backups")
}

// Close ends a server of the drill's own, and leaves the backups. The bundle of certificates
// is removed from such a server: it holds the authority's key, and people pass evidence on.
// cleared removes what the drill put into the user's store.
func (b *Backups) Close(ctx context.Context, cleared bool) error {
	s := b.Store
	var errs []error
	if cleared && s.prefix != "" && s.objects != nil {
		errs = append(errs, s.clear(ctx))
	}
	if s.own != nil && b.bundle != "" {
		path, err := s.own.server.File(s.own.bucket, b.Job.Bundle)
		if err == nil {
			err = os.Remove(path)
		}
		errs = append(errs, err)
	}
	if s.objects != nil {
		errs = append(errs, s.objects.Close())
	}
	if s.own != nil {
		errs = append(errs, s.own.server.Close(), <-s.own.ended)
	}
	return errors.Join(append(errs, os.RemoveAll(s.scratch))...)
}
