//go:build unix

package operator

import (
	"bytes"
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Program describes an operator's program, such as a runbook, for Desk.Run.
type Program struct {
	Path string   // the executable; absolute, or relative to firedrill's working directory
	Args []string // the arguments after its name
	Env  []string // the complete environment; see Desk.Environment
	Dir  string   // the working directory; "" means Desk.Work
	// Unseen, if set, is a directory that appears empty to the program and its descendants, by any path. Setting it also makes
	// the local /var/lib/etcd and /etc/kubernetes read-only for the program. Run fails if the system does not allow this; see
	// Hides.
	Unseen string
	// Streams are the program's standard streams. An *os.File is passed to the program directly. With any other In, a Read may
	// still be pending after the program has exited. A process that is stuck in the kernel may also write to Out and Err later.
	// If Out and Err are the same writer, they share one stream.
	Streams harness.Streams
}

var (
	// ErrUnfit is wrapped by errors that say why a file is not a program that can be
	// run here. Nothing was started.
	ErrUnfit = errors.New("it cannot be run")
	// ErrUnguarded is wrapped by Run's error if the guard was killed while the program ran. The program is then killed too.
	ErrUnguarded = errors.New("its supervising process was killed")
)

// unfitError is an ErrUnfit with a text of its own.
type unfitError string

func (e unfitError) Error() string      { return string(e) }
func (unfitError) Is(target error) bool { return target == ErrUnfit }

func unfit(text, advice string) error { return hint.Add(unfitError(text), "%s", advice) }

// Check verifies, before a drill starts, that a file can be executed on this system. The error wraps ErrUnfit if the problem is
// with the file. The kernel may still refuse a file that passes.
func Check(path string) error {
	if err := supported(); err != nil {
		return err
	}
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		if to, err := os.Readlink(path); err == nil {
			return unfit(fmt.Sprintf("%s is a link to %s, which does not exist", path, to), "pass the path of an executable file")
		}
		return unfit("there is no file "+path, "pass the path of an executable file")
	}
	if err != nil {
		return unfit(err.Error(), "pass the path of an executable file that you can read")
	}
	switch {
	case info.IsDir():
		return unfit(path+" is a directory", "pass the path of an executable file in that directory")
	case !info.Mode().IsRegular():
		return unfit(path+" is not a file", "pass the path of an executable file")
	case info.Mode()&0o111 == 0:
		return unfit(path+" is not executable", "chmod +x "+path)
	case info.Size() == 0:
		return unfit(path+" is empty", "write a script that begins with #!/bin/sh")
	}
	if err := unix.Access(path, unix.X_OK); err != nil {
		return unfit(fmt.Sprintf("%s cannot be executed by this user: %v", path, err), permissionHint(path))
	}
	return checkContent(path)
}

// permissionHint returns advice for a file that cannot be executed, depending on whether its mode or a noexec mount is the
// cause.
func permissionHint(path string) string {
	var st unix.Statfs_t
	const noexec = 0x8 // ST_NOEXEC on Linux
	if err := unix.Statfs(path, &st); err == nil && uint64(st.Flags)&noexec != 0 {
		return "the file system is mounted noexec: copy the file to another file system"
	}
	return "chmod a+rx " + path
}

// headBytes is how much of a file is looked at; the kernel reads 256 for a #! line.
const headBytes = 1 << 10

// checkContent looks for defects that the kernel would answer with "no such file" or "exec format error", because those
// errors do not name the cause.
func checkContent(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return nil // it may be executable without being readable, unless it is a script
	}
	defer file.Close()
	head := make([]byte, headBytes)
	n, err := io.ReadFull(file, head)
	if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) {
		return unfit(fmt.Sprintf("%s cannot be read: %v", path, err), "check the disk that contains the file")
	}
	head = head[:n]
	switch {
	case bytes.HasPrefix(head, []byte("#!")):
		line, _, _ := strings.Cut(string(head[2:]), "\n")
		return checkInterpreter(path, line)
	case bytes.HasPrefix(head, []byte(elf.ELFMAG)):
		return checkLoader(path, file)
	case !bytes.Contains(head, []byte{0}): // a text
		return unfit(path+" has no #! line", "begin the file with #!/bin/sh, or the #! line of another interpreter")
	}
	return nil
}

func checkInterpreter(path, line string) error {
	words := strings.Fields(line)
	if len(words) == 0 {
		return unfit(path+" has a #! line without an interpreter", "begin the file with #!/bin/sh, or the #! line of another interpreter")
	}
	if strings.HasSuffix(line, "\r") {
		return unfit(path+" has Windows (CR LF) line endings, so its interpreter cannot be found", "convert it: sed -i 's/\\r$//' "+path)
	}
	if info, err := os.Stat(words[0]); err != nil || info.IsDir() || info.Mode()&0o111 == 0 {
		return unfit(fmt.Sprintf("%s requires the interpreter %s, which is missing or not executable", path, words[0]),
			"install the interpreter, or correct its path in the #! line")
	}
	return nil
}

// checkLoader checks that the loader of a dynamically linked program exists.
func checkLoader(path string, file io.ReaderAt) error {
	program, err := elf.NewFile(file)
	if err != nil {
		return nil // exec will report the problem
	}
	for _, p := range program.Progs {
		if p.Type != elf.PT_INTERP || p.Filesz > headBytes {
			continue
		}
		name := make([]byte, p.Filesz)
		if _, err := p.ReadAt(name, 0); err != nil {
			return nil
		}
		loader := strings.TrimRight(string(name), "\x00")
		if _, err := os.Stat(loader); err != nil {
			return unfit(fmt.Sprintf("%s requires the dynamic loader %s, which does not exist", path, loader),
				"use a binary that was built for this system, or a static binary")
		}
	}
	return nil
}

// refused explains why the kernel could not execute a program that had passed Check.
func refused(path string, errno syscall.Errno) error {
	if err := Check(path); err != nil {
		return err // it has changed meanwhile
	}
	advice := "run the program manually to see why it fails"
	if errno == syscall.ENOEXEC {
		advice = "the program was not built for this machine; check its format with: file " + filepath.Clean(path)
	}
	return unfit(fmt.Sprintf("%s: %v", path, errno), advice)
}

// Shell is an interactive program in the operator's terminal, which is separate from the drill's terminal. See Shell.Run.
type Shell struct {
	Path string
	Args []string // the arguments after its name
	Env  []string // the complete environment; see Kit
	// The standard streams.
	In, Out, Err *os.File
}
