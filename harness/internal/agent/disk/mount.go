//go:build linux

package disk

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Device is the path of the FUSE device.
const Device = "/dev/fuse"

// OpenDevice opens Device for one mount. It avoids os.OpenFile, because the server needs a descriptor in blocking mode.
func OpenDevice() (*os.File, error) {
	fd, err := syscall.Open(Device, syscall.O_RDWR|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil, &os.PathError{Op: "open", Path: Device, Err: err}
	}
	return os.NewFile(uintptr(fd), Device), nil
}

// request is a line on the server's standard input. The zero value asks to sync all files.
type request struct {
	Fault   *harness.DiskFault
	Measure bool
}

// answer is a line on the server's standard output.
type answer struct {
	Problem string
	Space   harness.DiskUsage
}

// Disk is a mounted file system.
type Disk struct {
	mu       sync.Mutex
	requests *json.Encoder
	answers  *json.Decoder
}

// Mount starts server, a command that calls Serve, and mounts its file system over dir. device comes from OpenDevice. The
// caller must have its own mount namespace; the mount lasts as long as that namespace. The server is killed when the thread
// that onThread uses exits. That thread must also start etcd, so that both die together and no sync completes after a power
// failure.
func Mount(dir string, device *os.File, server *exec.Cmd, onThread func(func() error) error) (*Disk, error) {
	defer device.Close()
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	// The server's mount namespace is copied before the FUSE mount exists, so the server still sees the backing directory.
	server.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGKILL}
	server.ExtraFiles = []*os.File{device}
	server.Stderr = os.Stderr
	in, err := server.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := server.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := onThread(server.Start); err != nil {
		return nil, fmt.Errorf("start the file system: %w", err)
	}
	if err := mount(dir, device, ""); err != nil {
		return nil, errors.Join(err, in.Close())
	}
	d := Connect(in, out)
	return d, d.Set(harness.DiskFault{})
}

func mount(dir string, device *os.File, moreOptions string) error {
	options := fmt.Sprintf("fd=%d,rootmode=40000,user_id=0,group_id=0,max_read=%d%s", device.Fd(), maxBytes, moreOptions)
	if err := syscall.Mount("firedrill", dir, "fuse", syscall.MS_NOSUID|syscall.MS_NODEV, options); err != nil {
		return fmt.Errorf("mount %s: %w", dir, err)
	}
	return nil
}

// Connect returns a Disk that controls a running server through the server's standard input and output.
func Connect(in io.Writer, out io.Reader) *Disk {
	return &Disk{requests: json.NewEncoder(in), answers: json.NewDecoder(out)}
}

// maxBytes is the size of the largest read or write.
const maxBytes = 128 << 10

// Set replaces the current fault with f.
func (d *Disk) Set(f harness.DiskFault) error { return d.ask(request{Fault: &f}, new(answer)) }

// Sync makes all files durable. The kernel does not pass sync(2) on to FUSE.
func (d *Disk) Sync() error { return d.ask(request{}, new(answer)) }

// Space returns the disk usage. The Mount field is left empty, because the server does not know the mount point.
func (d *Disk) Space() (harness.DiskUsage, error) {
	var a answer
	err := d.ask(request{Measure: true}, &a)
	return a.Space, err
}

func (d *Disk) ask(r request, a *answer) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := errors.Join(d.requests.Encode(r), d.answers.Decode(a)); err != nil {
		return fmt.Errorf("the FUSE server exited: %w", err)
	}
	if a.Problem != "" {
		return errors.New(a.Problem)
	}
	return nil
}

// Serve is the main function of the server that Mount starts. It returns at the end of its input, without syncing.
func Serve(dir string, in io.Reader, out io.Writer) error {
	syscall.Umask(0) // the kernel has already applied the calling process's umask
	s := &fileSystem{cache: pageCache{files: map[uint64]*dirtyFile{}}, usage: usage{dir: dir}}
	requests := json.NewDecoder(in)
	answers := json.NewEncoder(out)
	serve := sync.OnceValue(func() error { return s.serve(dir) }) // the first request signals that the mount exists
	for {
		var r request
		var a answer
		err := requests.Decode(&r)
		switch {
		case err != nil:
			return nil
		case r.Fault != nil:
			s.fault.Store(r.Fault)
			s.usage.outdate() // usage is not tracked while the capacity is unlimited
			err = serve()
		case r.Measure:
			a.Space, err = s.space()
		case s.onChange() != 0:
			err = s.onChange()
		default:
			err = s.cache.syncAll()
		}
		if err != nil {
			a.Problem = err.Error()
		}
		if err := answers.Encode(a); err != nil {
			return err
		}
	}
}

func (s *fileSystem) serve(dir string) error {
	below, err := fs.NewLoopbackRoot(dir)
	if err != nil {
		return err
	}
	valid := time.Second // caching is safe, because only this server changes the backing directory
	_, err = fs.Mount("/dev/fd/3", &node{below.(*fs.LoopbackNode), s}, &fs.Options{
		EntryTimeout: &valid, AttrTimeout: &valid, NullPermissions: true,
		MaxWrite: maxBytes, DisableXAttrs: true, DisableSplice: true, ExplicitDataCacheControl: true,
	})
	return err
}
