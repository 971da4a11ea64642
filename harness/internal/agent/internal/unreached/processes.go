//go:build linux

package unreached

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// process is a process of the machine.
type process struct {
	child.Stat
	place string // the line of the runbook that started it; "" if that is not known
}

// runbookProcesses returns the processes that have the variables of a runbook or a job. Their descendants count too, because
// `su -` and `env -i` drop the variables.
func runbookProcesses() (found []process) {
	var others []child.Stat
	for _, s := range child.Processes() {
		if p, ok := ofRunbook(s); ok {
			found = append(found, p)
		} else {
			others = append(others, s)
		}
	}
	for i := 0; i < len(found); i++ {
		for _, s := range others {
			if s.Parent == found[i].PID {
				found = append(found, process{s, found[i].place})
			}
		}
	}
	return found
}

func ofRunbook(s child.Stat) (p process, ok bool) {
	p.Stat = s
	var environment []byte
	p.read(func() (err error) {
		environment, err = os.ReadFile(p.file("environ"))
		return err
	})
	for pair := range strings.SplitSeq(string(environment), "\x00") {
		name, value, _ := strings.Cut(pair, "=")
		ok = ok || name == realstep.ByVariable || pair == realhost.JobVariable
		if name == realstep.PlaceVariable {
			p.place = value
		}
	}
	return p, ok
}

func (p process) file(name string) string { return fmt.Sprintf("/proc/%d/%s", p.PID, name) }

// read calls files, which reads the process's protected files in /proc. In a container without a user namespace, root cannot
// read them for other users, so read retries as the process's owner: see "Ptrace access mode checking" in ptrace(2). Errors are
// ignored, because the process may exit at any time.
func (p process) read(files func() error) {
	var owner unix.Stat_t
	if !errors.Is(files(), fs.ErrPermission) || unix.Stat(p.file(""), &owner) != nil {
		return
	}
	runtime.LockOSThread() // these IDs belong to a thread
	defer runtime.UnlockOSThread()
	_ = unix.Setfsgid(int(owner.Gid))
	_ = unix.Setfsuid(int(owner.Uid))
	_ = files()
	_ = unix.Setfsuid(os.Geteuid())
	_ = unix.Setfsgid(os.Getegid())
}

// inodes returns the inodes of a process's sockets.
func (p process) inodes() (inodes []string) {
	p.read(func() error {
		descriptors, err := os.ReadDir(p.file("fd"))
		for _, d := range descriptors {
			target, err := os.Readlink(p.file("fd/" + d.Name()))
			if errors.Is(err, fs.ErrPermission) {
				return err
			}
			if inode, ok := strings.CutPrefix(target, "socket:["); ok {
				inodes = append(inodes, strings.TrimSuffix(inode, "]"))
			}
		}
		return err
	})
	return inodes
}

// command returns a process's program and arguments. For a script it returns the script, which /proc/PID/comm names, instead of
// the interpreter.
func (p process) command() (program string, args []string) {
	name, _ := os.ReadFile(p.file("comm")) // on error, argv[0] is used
	argv := p.Args()
	at := max(0, slices.IndexFunc(argv, func(word string) bool {
		return strings.HasPrefix(path.Base(word), strings.TrimSpace(string(name)))
	}))
	return argv[at], argv[at+1:]
}
