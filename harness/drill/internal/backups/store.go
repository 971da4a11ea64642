package backups

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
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

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/s3server"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dbsize"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Store holds a drill's backups. It is the user's store, the recorder's BackupsDir, or a bucket on a temporary S3
// server. Hosts access it only through firedrill, so they need no credentials.
type Store struct {
	Dir     string        // the backup directory, if the drill uses its own plain files; otherwise ""
	Secrets store.Secrets // the store's credentials, which must never be recorded

	objects store.Store
	prefix  string // prepended to object names in the user's store
	scratch string // temporary directory for uploads and downloads
	fetches atomic.Uint64

	mu   sync.Mutex
	puts map[string]bool // the objects that this drill may have created

	own *ownServer // nil: backups are kept elsewhere
}

// ownServer is a temporary S3 server that the drill runs.
type ownServer struct {
	server           *s3server.Server
	endpoint, bucket string
	ended            chan error
}

// Open opens the user's store at location, or creates the drill's own store if location is "". It is called before anything
// else starts, so that an unreachable store is reported early.
func (b *Backups) Open(ctx context.Context, location, endpoint string) (err error) {
	s := b.Store
	own := b.recorder.BackupsDir()
	s.scratch = filepath.Join(filepath.Dir(own), "on-its-way")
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

// Location returns the path or URL of the drill's backups, as a user would type it.
func (s *Store) Location() string { return strings.TrimSuffix(s.objects.String()+"/"+s.prefix, "/") }

// Own returns the endpoint and credentials of the drill's temporary S3 server, if it has one.
func (s *Store) Own() (endpoint string, credentials s3server.Credentials, ok bool) {
	if s.own == nil {
		return "", s3server.Credentials{}, false
	}
	return s.own.endpoint, s.own.server.Credentials(), true
}

// mover is a store in a directory, which can take over a file.
type mover interface {
	Move(ctx context.Context, name string, size int64, file, sum string) (store.Object, error)
}

// moveOrPut is put for a temporary file whose SHA-256 is sum, or unknown if sum is "". It moves a large backup into the drill's own
// directory. The user's store always gets an upload, because its duration is part of the result.
func (s *Store) moveOrPut(ctx context.Context, one harness.Backup, path, sum string) (string, error) {
	dir, canMove := s.objects.(mover)
	if !canMove || s.Dir == "" || sum == "" || !dbsize.IsLarge(one.Bytes) {
		return s.put(ctx, one.Name, path)
	}
	moved, err := dir.Move(ctx, one.Name, one.Bytes, path, sum)
	return moved.SHA256, err
}

// linkOrPut is moveOrPut for a temporary file without a name, which nobody changes any more.
func (s *Store) linkOrPut(ctx context.Context, one harness.Backup, f *os.File) (string, error) {
	if s.Dir == "" || !dbsize.IsLarge(one.Bytes) {
		return s.putFrom(ctx, one.Name, one.Bytes, f)
	}
	path := filepath.Join(s.scratch, one.Name)
	// The link fails on another file system, and on a system without /proc.
	if unix.Linkat(unix.AT_FDCWD, fmt.Sprint("/proc/self/fd/", f.Fd()), unix.AT_FDCWD, path, unix.AT_SYMLINK_FOLLOW) != nil {
		return s.putFrom(ctx, one.Name, one.Bytes, f)
	}
	defer os.Remove(path)

	sum := sha256.New()
	if _, err := io.Copy(sum, io.NewSectionReader(f, 0, one.Bytes)); err != nil {
		return "", fmt.Errorf("store %s: %w", one.Name, err)
	}
	return s.moveOrPut(ctx, one, path, hex.EncodeToString(sum.Sum(nil)))
}

// put uploads a local file and returns its SHA-256.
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

// ErrUnfit is wrapped by the error for a stored object that is missing, damaged or overwritten.
var ErrUnfit = errors.New("unusable backup")

// fetch downloads an object to a temporary file for one host. done removes the file. The error is ErrUnfit if the object is
// missing or damaged, or if its SHA-256 differs from sum.
func (s *Store) fetch(ctx context.Context, name, sum, host string) (path string, done func(), err error) {
	// The counter keeps concurrent downloads of the same object apart.
	path = filepath.Join(s.scratch, fmt.Sprintf("%s.%s.%d", filepath.Base(name), host, s.fetches.Add(1)))
	got, err := store.Fetch(ctx, s.objects, s.prefix+name, path)
	done = func() { _ = os.Remove(path) } // Close removes what is left
	switch {
	case errors.Is(err, store.ErrDamaged), errors.Is(err, store.ErrNotFound), errors.Is(err, store.ErrUnchecked):
		return "", func() {}, fmt.Errorf("%w: %w", ErrUnfit, err)
	case errors.Is(err, store.ErrUnavailable) && ctx.Err() != nil:
		return "", func() {}, s.explainTimeout(ctx, name, err)
	case err != nil:
		return "", func() {}, err
	case sum != "" && got.SHA256 != sum:
		done()
		return "", func() {}, fmt.Errorf("%w: %s in %s has changed since it was stored: its SHA-256 is %s instead of %s",
			ErrUnfit, name, s.objects, got.SHA256, sum)
	}
	return path, done, nil
}

// ErrSilent is wrapped by the error for a download that timed out because the store does not respond at all.
var ErrSilent = errors.New("the backup store does not respond")

// silentTimeout is how long explainTimeout waits for the store to respond.
const silentTimeout = 5 * time.Second

// explainTimeout queries the store again after a download timed out, and wraps err in ErrSilent if there is still no response. A
// recovery must cope with a slow store, but is not to blame for one that is down.
func (s *Store) explainTimeout(ctx context.Context, name string, err error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), silentTimeout)
	defer cancel()
	if _, again := s.objects.Look(ctx, s.prefix+name); !errors.Is(again, store.ErrUnavailable) {
		return err
	}
	return fmt.Errorf("%w: %w", ErrSilent, err)
}

// remove removes one of the drill's objects from the store. A missing object is not an error.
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

// Close closes the store, and stops the drill's S3 server if there is one. That server's backups stay on disk, but its
// certificate bundle is removed, because the bundle contains the CA's key and users share evidence. If cleared is true, Close
// removes the drill's objects from the user's store.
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
