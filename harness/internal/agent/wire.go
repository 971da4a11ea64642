package agent

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"time"
	"unicode"

	"github.com/hashicorp/yamux"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/etcdfiles"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/watchdog"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/relay"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Each request uses its own yamux stream, which begins with a 32-bit big-endian length and that many bytes of JSON. The rest of
// the stream uses the framing of package relay, with files and archives as input or output. The exceptions are watch, log and
// dial, whose data follows unframed. A stream that the agent opens carries a connection to realhost.BastionSocket.
const (
	greeting   = "firedrill agent, protocol 3"
	maxGreeted = 512 // bytes of the first line that are read at most
)

// verb is the kind of a request.
type verb string

const (
	verbHello        verb = "hello" // outputs the agent's build
	verbRun          verb = "run"
	verbExec         verb = "exec"
	verbUpload       verb = "upload"
	verbDownload     verb = "download"
	verbUploadTree   verb = "upload-tree"   // the input is a tar stream
	verbDownloadTree verb = "download-tree" // the output is a tar stream, see zipTree
	verbSignal       verb = "signal"
	verbEtcd         verb = "etcd"  // outputs a lifecycle.Status as JSON
	verbWatch        verb = "watch" // every lifecycle.Status as JSON
	verbConditions   verb = "conditions"
	verbDiskSpace    verb = "disk-space" // outputs a harness.DiskUsage as JSON
	verbInspect      verb = "inspect"    // outputs a etcdfiles.State as JSON
	verbSlowdown     verb = "slowdown"   // outputs the result of slowdown.Measure
	verbLog          verb = "log"
	verbStartEtcd    verb = "start-etcd"
	verbStopEtcd     verb = "stop-etcd"
	verbForgetStarts verb = "forget-starts"
	verbDial         verb = "dial" // a line with an error, or an empty one and then the connection's bytes
)

// remoteError is an error that the agent reported. A request that is not a command ends with the error's errno as its
// code, so that errors.Is recognises a missing file or a full disk. Their numbers are the same on every Unix.
type remoteError struct {
	text  string
	errno syscall.Errno // 0: the error has none
}

func (e remoteError) Error() string        { return e.text }
func (e remoteError) Is(target error) bool { return errors.Is(e.errno, target) }

type request struct {
	Verb    verb        `json:"verb"`
	Script  string      `json:"script,omitempty"`
	Argv    []string    `json:"argv,omitempty"`
	Path    string      `json:"path,omitempty"`
	Mode    fs.FileMode `json:"mode,omitempty"` // permission bits
	Address string      `json:"address,omitempty"`
	Signal  int         `json:"signal,omitempty"`

	Query      etcdfiles.Query `json:"query,omitzero"`
	Conditions *conditions     `json:"conditions,omitempty"`
}

func (r request) send(w io.Writer) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	_, err = w.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(text))), text...))
	return err
}

func readRequest(r io.Reader) (req request, err error) {
	var size uint32
	if err := binary.Read(r, binary.BigEndian, &size); err != nil {
		return req, err
	}
	return req, json.NewDecoder(io.LimitReader(r, int64(size))).Decode(&req)
}

// readGreeting reads the first line of a session. If the line is not the expected greeting, the error quotes it.
func readGreeting(r io.Reader) error {
	// One byte at a time: what follows the line belongs to the session.
	line, err := bufio.NewReaderSize(io.LimitReader(oneByte{r}, maxGreeted), 16).ReadString('\n')
	line = strings.TrimRight(line, "\r\n")
	if line == greeting {
		return nil
	}
	said := strings.TrimSpace(strings.Map(func(c rune) rune {
		if unicode.IsPrint(c) {
			return c
		}
		return ' '
	}, line))
	switch {
	case strings.HasPrefix(said, "firedrill agent"):
		return otherBuild(said, greeting)
	case said != "":
		return fmt.Errorf("expected a firedrill agent, but got the response: %s", said)
	case err != nil && !errors.Is(err, io.EOF):
		return err
	}
	return errors.New("the agent exited before the handshake")
}

func otherBuild(theirs, ours string) error {
	return hint.Add(fmt.Errorf("the agent is from a different firedrill build: %q, not %q", theirs, ours),
		"remove the image or the injected agent, so that firedrill recreates it")
}

// oneByte reads a byte at a time, so that a buffered reader on top of it never
// holds more than it was asked for.
type oneByte struct{ r io.Reader }

func (o oneByte) Read(p []byte) (int, error) { return o.r.Read(p[:min(1, len(p))]) }

// build names the source this binary was built from, as far as it was recorded.
func build() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	var text strings.Builder
	text.WriteString(info.Main.Version)
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" || s.Key == "vcs.modified" {
			text.WriteString(" " + s.Value)
		}
	}
	return text.String()
}

// muxConfig returns the yamux configuration for both sides. Timeouts are effectively disabled, so that a slow agent on an
// overloaded machine is not considered lost. An agent that dies closes the stream anyway.
func muxConfig() *yamux.Config {
	config := yamux.DefaultConfig()
	config.EnableKeepAlive = false
	config.ConnectionWriteTimeout = time.Hour
	config.StreamOpenTimeout = 0
	config.StreamCloseTimeout = time.Hour
	config.MaxStreamWindowSize = 4 * relay.Buffered
	config.LogOutput = io.Discard
	return config
}

// harnessMuxConfig is muxConfig with the heartbeat that the agent's watchdog expects. The harness waits an hour for each answer.
func harnessMuxConfig() *yamux.Config {
	config := muxConfig()
	config.EnableKeepAlive = true
	config.KeepAliveInterval = watchdog.HeartbeatInterval
	return config
}

// wholeFrames combines the header and the body of a small frame into one write. yamux writes them separately, and each write
// wakes every container engine process that relays the session. The header is described in yamux's spec.md.
type wholeFrames struct {
	io.ReadWriteCloser
	frame  []byte // a header, then its body
	inBody bool   // the next write is a body
}

func (w *wholeFrames) Write(p []byte) (int, error) {
	const headerSize, typeData, small = 12, 0, 16 << 10
	switch {
	case len(w.frame) > 0:
		_, err := w.ReadWriteCloser.Write(append(w.frame, p...))
		w.frame = w.frame[:0]
		w.inBody = false
		return len(p), err
	case w.inBody:
		w.inBody = false
	case len(p) == headerSize && p[1] == typeData:
		size := binary.BigEndian.Uint32(p[8:])
		w.inBody = size > 0
		if w.inBody && size <= small {
			w.frame = append(slices.Grow(w.frame, headerSize+small), p...)
			return len(p), nil
		}
	}
	return w.ReadWriteCloser.Write(p)
}
