package sweep

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/runsdir"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// The names of the files in a sweep's directory.
const (
	ResultFile = "sweep.json"
	RunsFile   = "runs.jsonl"
)

// ErrOtherPlan is wrapped by errors that say why a sweep cannot be resumed.
var ErrOtherPlan = errors.New("the sweep was started with different settings")

// ErrBusy is returned while another firedrill uses the directory.
var ErrBusy = errors.New("another firedrill process is running this sweep")

// Book stores the plan and the results of a sweep in a directory, which it keeps locked until Close.
type Book struct {
	// Torn is a message for the user if Resume removed an incomplete last line from RunsFile, and otherwise empty.
	Torn string

	dir  string
	head policy.Result // the plan and the environment, without the runs
	runs []policy.Run  // in the order in which they ended
	log  *os.File      // RunsFile, locked
	told bool          // the version of etcd is in ResultFile
}

// Begin creates the directory of a new sweep, and stores its plan. It fails if the directory already contains a sweep.
func Begin(dir string, head policy.Result) (b *Book, err error) {
	if err := runsdir.Make(dir); err != nil {
		return nil, hint.Add(fmt.Errorf("start a sweep: %w", err), "choose another directory with --out DIR")
	}
	if _, err := os.Stat(filepath.Join(dir, ResultFile)); err == nil {
		return nil, hint.Add(fmt.Errorf("start a sweep in %s: the directory already contains a sweep", dir), "continue that sweep with --resume %s", dir)
	}
	if b, err = open(dir, os.O_CREATE); err != nil {
		return nil, fmt.Errorf("start a sweep in %s: %w", dir, err)
	}
	b.head = head
	if err := b.write(b.Result()); err != nil {
		return nil, errors.Join(err, b.Close())
	}
	return b, nil
}

// Resume opens the directory of an existing sweep in order to continue it. head describes the current plan and environment. If
// they differ from the stored ones, the error wraps ErrOtherPlan and lists the differences. The version of firedrill is one of them.
func Resume(dir string, head policy.Result) (b *Book, err error) {
	if b, err = open(dir, 0); err != nil {
		return nil, fmt.Errorf("resume the sweep in %s: %w", dir, err)
	}
	defer func() {
		if err != nil {
			err = fmt.Errorf("resume the sweep in %s: %w", dir, errors.Join(err, b.Close()))
			b = nil
		}
	}()
	if b.head, err = readResult(dir); err != nil {
		return b, err
	}
	if lines := differences(head, b.head); len(lines) > 0 {
		return b, hint.Add(fmt.Errorf("%w:\n  %s", ErrOtherPlan, strings.Join(lines, "\n  ")),
			"resume with the original settings, or start a new sweep with --out DIR")
	}
	return b, b.loadRuns()
}

// Read reads the sweep in a directory, even while it runs.
func Read(dir string) (policy.Result, error) {
	head, err := readResult(dir)
	if err != nil {
		return policy.Result{}, fmt.Errorf("read the sweep in %s: %w", dir, err)
	}
	text, err := wholefile.Read(filepath.Join(dir, RunsFile))
	if err != nil {
		return policy.Result{}, fmt.Errorf("read the sweep in %s: %w", dir, err)
	}
	runs, _, err := parse(text)
	if err != nil {
		return policy.Result{}, fmt.Errorf("read the sweep in %s: %w", dir, err)
	}
	return withStoredRTO(head.Assemble(runs), head), nil
}

// withStoredRTO keeps the stored figure of the RTO if no run has changed, because older versions measured another time.
// policy.Decode has already corrected its verdict.
func withStoredRTO(assembled, stored policy.Result) policy.Result {
	isRTO := func(t policy.Verdict) bool { return t.Target == policy.TargetRTO }
	is := slices.IndexFunc(assembled.Targets, isRTO)
	was := slices.IndexFunc(stored.Targets, isRTO)
	if is >= 0 && was >= 0 && reflect.DeepEqual(assembled.Runs, stored.Runs) {
		assembled.Targets[is] = stored.Targets[was]
	}
	return assembled
}

func readResult(dir string) (policy.Result, error) {
	text, err := wholefile.Read(filepath.Join(dir, ResultFile))
	if errors.Is(err, fs.ErrNotExist) {
		return policy.Result{}, hint.Add(fmt.Errorf("no sweep found: %w", err), "pass the output directory (--out) of firedrill policy")
	}
	if err != nil {
		return policy.Result{}, err
	}
	r, err := policy.Decode(text)
	if err != nil {
		return policy.Result{}, fmt.Errorf("%s: %w", ResultFile, err)
	}
	return r, nil
}

// open opens RunsFile, and locks it exclusively. The kernel releases the lock when the file is closed or this process exits.
func open(dir string, flags int) (*Book, error) {
	log, err := os.OpenFile(filepath.Join(dir, RunsFile), os.O_RDWR|os.O_APPEND|flags, 0o600)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, hint.Add(fmt.Errorf("no sweep found: %w", err), "pass the output directory (--out) of firedrill policy")
	}
	if err != nil {
		return nil, err
	}
	err = syscall.Flock(int(log.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		err = hint.Add(ErrBusy, "wait for that process to finish, or stop it")
	}
	if err != nil {
		return nil, errors.Join(err, log.Close())
	}
	return &Book{dir: dir, log: log}, nil
}

// loadRuns loads the stored runs, and removes an incomplete last line that an interrupted sweep left behind.
func (b *Book) loadRuns() error {
	text, err := wholefile.Read(b.log.Name())
	if err != nil {
		return err
	}
	runs, whole, err := parse(text)
	if err != nil {
		return err
	}
	b.runs = runs
	switch rest := text[whole:]; {
	case len(rest) > 0:
		b.Torn = fmt.Sprintf("the last line of %s was incomplete (%d bytes), so that run will be repeated", b.log.Name(), len(rest))
		err = b.log.Truncate(int64(whole))
	case whole > 0 && text[whole-1] != '\n':
		_, err = b.log.WriteString("\n") // only the final newline is missing
	}
	if err != nil {
		return fmt.Errorf("repair %s: %w", b.log.Name(), err)
	}
	return nil
}

// parse decodes one run per line. whole is the number of bytes decoded. An invalid last line without a newline is ignored as an
// interrupted write. Any other invalid line is an error.
func parse(text []byte) (runs []policy.Run, whole int, err error) {
	number := 0
	for line := range bytes.Lines(text) {
		number++
		run, err := policy.DecodeRun(line)
		if err != nil && !bytes.HasSuffix(line, []byte("\n")) {
			return runs, whole, nil
		}
		if err != nil {
			return nil, 0, fmt.Errorf("%s: line %d: %w", RunsFile, number, err)
		}
		runs = append(runs, run)
		whole += len(line)
	}
	return runs, whole, nil
}

// appendRun appends a run to RunsFile, and syncs the file.
func (b *Book) appendRun(r policy.Run) error {
	line, err := json.Marshal(r)
	if err == nil {
		_, err = b.log.Write(append(line, '\n'))
	}
	if err == nil {
		err = b.log.Sync()
	}
	if err != nil {
		return fmt.Errorf("save a run in %s: %w", b.log.Name(), err)
	}
	b.runs = append(b.runs, r)
	return nil
}

// SetDiskSpeed stores the measured speed of the disk.
func (b *Book) SetDiskSpeed(speed reports.DiskSpeed) error {
	b.head.DiskSpeed = &speed
	return b.write(b.Result())
}

// Result returns the sweep's result, based on the runs so far.
func (b *Book) Result() policy.Result { return b.head.Assemble(b.runs) }

// write replaces ResultFile atomically.
func (b *Book) write(r policy.Result) error {
	path := filepath.Join(b.dir, ResultFile)
	if err := files.Replace(path, 0o600, r.Encode); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

// Close releases the directory.
func (b *Book) Close() error { return b.log.Close() }

// differences lists how the current sweep, is, differs from the stored sweep, was, in its plan or in anything that affects the
// measurements.
func differences(is, was policy.Result) []string {
	lines := policy.Plan{Policy: is.Policy, Sweep: is.Sweep}.Differences(policy.Plan{Policy: was.Policy, Sweep: was.Sweep})
	say := func(what, is, was string) {
		if is != was {
			lines = append(lines, fmt.Sprintf("%s is %s, but was %s", what, cmp.Or(is, "none"), cmp.Or(was, "none")))
		}
	}
	say("the checksum of the runbook", is.RunbookSHA256, was.RunbookSHA256)
	say("the data", dataOf(is), dataOf(was))
	say("the runtime", is.Runtime, was.Runtime)
	say("the image", is.Image, was.Image)
	say("the directory of etcd's binaries", is.EtcdBin, was.EtcdBin)
	say("the release of etcd", is.EtcdRelease, was.EtcdRelease)
	say("the version of firedrill", is.Firedrill, was.Firedrill)
	say("the processor", processor(is.Machine), processor(was.Machine))
	if a, b := is.Machine.Memory, was.Machine.Memory; !isSimilarMemory(a, b) {
		say("memory", gibibytes(a), gibibytes(b))
	}
	say("the hosts' file system (set by TMPDIR)", is.Machine.Disk, was.Machine.Disk)
	if !slices.Equal(is.EtcdArgs, was.EtcdArgs) { // they are not quoted, because they may contain passwords
		lines = append(lines, "the values of the etcd flags have changed")
	}
	return lines
}

func dataOf(r policy.Result) string {
	if r.OwnData == nil {
		return "synthetic"
	}
	return fmt.Sprintf("a snapshot of %d bytes with the SHA-256 %s", r.OwnData.Bytes, r.OwnData.SHA256)
}

func processor(m reports.Machine) string {
	return fmt.Sprintf("%s, %s, %s", words.Count(m.CPUs, "core"), m.Model, m.OS)
}

// isSimilarMemory reports whether two sizes of memory may belong to one machine, because the kernel
// reserves another amount at each boot.
func isSimilarMemory(a, b int64) bool {
	const kept = 20 // tolerate a difference of 1/20
	return max(a, b)-min(a, b) <= max(a, b)/kept
}

func gibibytes(n int64) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("%.2f GiB", float64(n)/(1<<30))
}
